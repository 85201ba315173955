import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
/**
 * How current a read must be. Nothing set: leader.
 */
export interface ReadConsistency {
    /**
     * Linearizable: the read sees every write that was acknowledged before it
     * began.
     */
    'leader'?: (boolean);
    /**
     * Any replica that has applied at least what the token has seen.
     *
     * Concatenate tokens to combine them. The read waits for a replica that is behind,
     * and then fails with READ_TOO_STALE.
     */
    'sessionToken'?: (Buffer | Uint8Array | string);
    /**
     * Any replica that is no more than this behind the leader.
     */
    'stalenessMax'?: (_google_protobuf_Duration | null);
    /**
     * Any replica. It has a prefix of the log, which may be old.
     */
    'any'?: (boolean);
    'mode'?: "leader" | "sessionToken" | "stalenessMax" | "any";
}
/**
 * How current a read must be. Nothing set: leader.
 */
export interface ReadConsistency__Output {
    /**
     * Linearizable: the read sees every write that was acknowledged before it
     * began.
     */
    'leader'?: (boolean);
    /**
     * Any replica that has applied at least what the token has seen.
     *
     * Concatenate tokens to combine them. The read waits for a replica that is behind,
     * and then fails with READ_TOO_STALE.
     */
    'sessionToken'?: (Buffer);
    /**
     * Any replica that is no more than this behind the leader.
     */
    'stalenessMax'?: (_google_protobuf_Duration__Output | null);
    /**
     * Any replica. It has a prefix of the log, which may be old.
     */
    'any'?: (boolean);
}
