package io.holdfast.protocols.queues.exchange.route;

import io.holdfast.v1.Binding;
import io.holdfast.v1.TypedValue;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The bindings of an AMQP topic exchange, in a tree of the words of their keys. A search visits a node at most once for each word. */
final class TopicIndex implements BindingIndex {
    private static final String ONE_WORD = "*";
    private static final String ANY_WORDS = "#";
    private static final String[] NO_WORDS = {};

    private final Node root = new Node();

    private static final class Node {
        final Map<String, Node> children = new ConcurrentHashMap<>(1);
        final Set<Binding> bindings = ConcurrentHashMap.newKeySet(1);
    }

    /** The empty key has no word, but other keys can have empty words. */
    private static String[] words(String key) {
        return key.isEmpty() ? NO_WORDS : key.split("\\.", -1);
    }

    @Override
    public void add(Binding binding) {
        Node node = root;
        for (String word : words(binding.getKey())) {
            node = node.children.computeIfAbsent(word, unknown -> new Node());
        }
        node.bindings.add(binding);
    }

    @Override
    public void remove(Binding binding) {
        remove(root, words(binding.getKey()), 0, binding);
    }

    /** Returns whether the node is empty now. */
    private static boolean remove(Node node, String[] words, int at, Binding binding) {
        if (at == words.length) {
            node.bindings.remove(binding);
        } else {
            Node child = node.children.get(words[at]);
            if (child != null && remove(child, words, at + 1, binding)) {
                node.children.remove(words[at]);
            }
        }
        return node.bindings.isEmpty() && node.children.isEmpty();
    }

    @Override
    public void match(List<String> keys, Map<String, TypedValue> headers, Consumer<Binding> found) {
        for (String key : keys) {
            new Search(words(key), found).visit(root, 0);
        }
    }

    private static final class Search {
        private final String[] words;
        private final Consumer<Binding> found;
        /** The node of each # was visited at this position, and at all later ones. */
        private @Nullable IdentityHashMap<Node, Integer> visitedFrom;

        Search(String[] words, Consumer<Binding> found) {
            this.words = words;
            this.found = found;
        }

        /** @param at how many words the path to the node has matched */
        void visit(Node node, int at) {
            Node any = node.children.get(ANY_WORDS);
            if (any != null) {
                visitFrom(any, at);
            }
            if (at == words.length) {
                node.bindings.forEach(found);
                return;
            }
            Node one = node.children.get(ONE_WORD);
            if (one != null) {
                visit(one, at + 1);
            }
            String word = words[at];
            Node same = word.equals(ONE_WORD) || word.equals(ANY_WORDS) ? null : node.children.get(word);
            if (same != null) {
                visit(same, at + 1);
            }
        }

        private void visitFrom(Node any, int from) {
            if (visitedFrom == null) {
                visitedFrom = new IdentityHashMap<>(4);
            }
            int until = visitedFrom.getOrDefault(any, words.length + 1);
            visitedFrom.put(any, Math.min(from, until));
            for (int at = from; at < until; at++) {
                visit(any, at);
            }
        }
    }
}
