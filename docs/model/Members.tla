------------------------------- MODULE Members -------------------------------
(* How a group of the shared engine elects leaders, commits entries and changes its members. See README.md. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Nodes,
  Founders,  \* the first voters
  Sizes,     \* how many voters the group may have after a change
  Terms,     \* 1..n
  LogMax,    \* a leader with so many entries changes no members any more
  Broken     \* names of rules that nobody obeys

VARIABLES
  term, log,        \* of each node, on its disk
  voted,            \* the nodes that have voted in their term, as their disks say
  votes,            \* of each candidate: the nodes that have voted for it
  leads,            \* the nodes that lead their term
  sent,             \* of each term: the log of its leader. Its messages may arrive at any time, in any order
  acked,            \* of each term: up to where each node has acknowledged this log
  commit            \* of each term: the last entry that its leader has committed

vars == <<term, log, voted, votes, leads, sent, acked, commit>>

Obeyed(rule) == rule \notin Broken
Max(S) == CHOOSE x \in S : \A y \in S : x >= y
Last(l) == l[Len(l)]
Zero == [n \in Nodes |-> 0]

------------------------------------------------------------------------------
(* Members. Each entry has the members that are in force with it, and the index of the entry that defined them. *)

Of(voters, outgoing, learners) == [voters |-> voters, outgoing |-> outgoing, learners |-> learners]
Voters(m) == m.voters \cup m.outgoing
All(m) == Voters(m) \cup m.learners
Majority(S, of) == 2 * Cardinality(S \cap of) > Cardinality(of)
Decide(S, m) == /\ Majority(S, m.voters)
                /\ m.outgoing # {} /\ Obeyed("two majorities") => Majority(S, m.outgoing)

Founded == <<[term |-> 0, members |-> Of(Founders, {}, {}), since |-> 1]>>
WithEntry(l, t) == Append(l, [Last(l) EXCEPT !.term = t])
WithMembers(l, t, m) == Append(l, [term |-> t, members |-> m, since |-> Len(l) + 1])

Init ==
  /\ term = Zero
  /\ log = [n \in Nodes |-> IF n \in Founders THEN Founded ELSE <<>>]
  /\ voted = {}
  /\ votes = [n \in Nodes |-> {}]
  /\ leads = {}
  /\ sent = [t \in Terms |-> <<>>]
  /\ acked = [t \in Terms |-> Zero]
  /\ commit = [t \in Terms |-> 0]

------------------------------------------------------------------------------
(* Elections *)

(* A node enters a term, and no longer leads an earlier one. *)
Enter(n, t) ==
  /\ term' = [term EXCEPT ![n] = t]
  /\ leads' = leads \ {n}

Stand(n) ==
  /\ term[n] + 1 \in Terms
  /\ \E i \in DOMAIN log[n] : n \in Voters(log[n][i].members)
  /\ Enter(n, term[n] + 1)
  /\ voted' = voted \cup {n}
  /\ votes' = [votes EXCEPT ![n] = {n}]
  /\ UNCHANGED <<log, sent, acked, commit>>

LastTerm(l) == IF l = <<>> THEN 0 ELSE Last(l).term

IsUpToDate(candidate, own) ==
  \/ LastTerm(candidate) > LastTerm(own)
  \/ (LastTerm(candidate) = LastTerm(own) /\ Len(candidate) >= Len(own))

Vote(n, candidate) ==
  /\ votes[candidate] # {}
  /\ n \in Voters(Last(log[candidate]).members) \ votes[candidate]
  /\ term[n] < term[candidate] \/ (term[n] = term[candidate] /\ n \notin voted)
  /\ IsUpToDate(log[candidate], log[n])
  /\ log[n] = <<>> => ~Obeyed("new replicas wait")
  /\ Enter(n, term[candidate])
  /\ voted' = voted \cup {n}
  /\ votes' = [votes EXCEPT ![candidate] = @ \cup {n}, ![n] = {}]
  /\ UNCHANGED <<log, sent, acked, commit>>

HasWon(n) == votes[n] # {} /\ Decide(votes[n], Last(log[n]).members)

Lead(n) ==
  /\ HasWon(n)
  /\ sent' = [sent EXCEPT ![term[n]] = WithEntry(log[n], term[n])]
  /\ leads' = leads \cup {n}
  /\ votes' = [votes EXCEPT ![n] = {}]
  /\ UNCHANGED <<term, log, voted, acked, commit>>

------------------------------------------------------------------------------
(* Entries *)

(* The last index at which two logs have the same term. They should be equal up to there. *)
Match(a, b) == Max({0} \cup {i \in DOMAIN a \cap DOMAIN b : a[i].term = b[i].term})

(* The log of a node after it has received the next entry from the leader of a term. *)
Extended(n, t) ==
  LET same == Match(log[n], sent[t]) IN
  IF same < Len(sent[t]) THEN Append(SubSeq(log[n], 1, same), sent[t][same + 1]) ELSE log[n]

(* What a new replica copies from this leader: everything that the leader had when it was elected, or when it added the node. *)
Copied(n, t) ==
  SubSeq(sent[t], 1, Max({0} \cup {i \in DOMAIN sent[t] : sent[t][i].term < t \/ n \notin All(sent[t][i].members)}))

IsCommitted(l) == \E t \in Terms : Len(l) <= commit[t] /\ SubSeq(sent[t], 1, Len(l)) = l

(* The leader commits what enough members have acknowledged. *)
Committed(t, ends) ==
  Max({commit[t]} \cup {i \in DOMAIN sent[t] :
    /\ sent[t][i].term = t \/ ~Obeyed("own term")
    /\ Decide({n \in Nodes : ends[n] >= i}, Last(sent[t]).members)})

(* A node receives the next entry, or the leader itself flushes it. A crash loses what is not flushed, as if it had never arrived. *)
Receive(n, t) ==
  LET isNew == log[n] = <<>> /\ Obeyed("new replicas wait")
      next == IF isNew THEN Copied(n, t) ELSE Extended(n, t)
  IN
  /\ sent[t] # <<>> /\ term[n] <= t
  /\ \E i \in DOMAIN sent[t] : i >= Match(log[n], sent[t]) /\ n \in All(sent[t][i].members)
  /\ isNew => IsCommitted(next) /\ \E l \in leads : term[l] = t
  /\ IF term[n] < t THEN Enter(n, t) /\ voted' = voted \ {n} ELSE UNCHANGED <<term, voted, leads>>
  /\ votes' = [votes EXCEPT ![n] = {}]
  /\ \/ log' = [log EXCEPT ![n] = next]
     \/ ~Obeyed("flush first") /\ UNCHANGED log
  /\ acked' = [acked EXCEPT ![t][n] = Max({@, Match(next, sent[t])})]
  /\ commit' = [commit EXCEPT ![t] = Committed(t, acked'[t])]
  /\ UNCHANGED sent

------------------------------------------------------------------------------
(* Changes of members *)

(* The leader takes the next step to any new voters: they learn, then old and new voters decide together, then the new ones alone. *)
Change(l) ==
  LET t == term[l]
      now == Last(sent[t]).members
      Write(m) == sent' = [sent EXCEPT ![t] = WithMembers(@, t, m)]
  IN
  /\ l \in leads
  /\ Len(sent[t]) < LogMax
  /\ commit[t] > 0 /\ sent[t][commit[t]].term = t
  /\ Last(sent[t]).since <= commit[t] \/ ~Obeyed("one change")
  /\ IF now.outgoing # {}
     THEN Write(Of(now.voters, {}, {}))
     ELSE \E goal \in {g \in SUBSET Nodes : Cardinality(g) \in Sizes} :
            LET added == goal \ now.voters IN
            IF added # now.learners
            THEN Write(Of(now.voters, {}, added))
            ELSE goal # now.voters /\ Write(Of(goal, now.voters, {}))
  /\ UNCHANGED <<term, log, voted, votes, leads, acked, commit>>

(* A node that is no member any more deletes its replica, after a majority has confirmed the leader. It may become a member again. *)
Delete(n) ==
  /\ log[n] # <<>>
  /\ \E l \in leads :
       LET last == Last(sent[term[l]]) IN
       /\ last.since <= commit[term[l]] /\ last.members.outgoing = {} /\ n \notin All(last.members)
       /\ Majority({m \in Nodes : term[m] = term[l]}, last.members.voters)
       /\ \A m \in Nodes \ {l} : m \in leads \/ votes[m] # {} => term[m] > term[l] \* those of earlier terms have given up before
  /\ Enter(n, 0)
  /\ voted' = voted \ {n}
  /\ log' = [log EXCEPT ![n] = <<>>]
  /\ votes' = [votes EXCEPT ![n] = {}]
  /\ UNCHANGED <<sent, acked, commit>>

------------------------------------------------------------------------------

Spec == Init /\ [][\E n \in Nodes :
  \/ Stand(n) \/ Lead(n) \/ Change(n) \/ Delete(n)
  \/ \E candidate \in Nodes : Vote(n, candidate)
  \/ \E t \in Terms : Receive(n, t)]_vars

(* Nobody can win a term that has a leader. *)
ElectionSafety == \A n \in Nodes : HasWon(n) => sent[term[n]] = <<>>

(* All later leaders have what a leader has committed. So no committed entry is lost or replaced. *)
LeaderCompleteness ==
  \A t, later \in Terms : t < later /\ sent[later] # <<>> =>
    /\ commit[t] <= Len(sent[later])
    /\ SubSeq(sent[t], 1, commit[t]) = SubSeq(sent[later], 1, commit[t])

Symmetry == Permutations(Founders) \cup Permutations(Nodes \ Founders)

=============================================================================
