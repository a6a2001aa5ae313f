package io.moldau.chaos.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/// Finds the strongly connected components of a graph that have more than one node, in linear time
/// and without recursion.
///
/// See Tarjan, "Depth-first search and linear graph algorithms" (1972).
final class StronglyConnectedComponents {
    private static final int UNVISITED = -1;

    private final List<List<Integer>> edges;
    private final int[] order;
    private final int[] lowLink;
    private final int[] nextEdge;
    private final boolean[] onStack;
    private final Deque<Integer> stack = new ArrayDeque<>();
    private final Deque<Integer> path = new ArrayDeque<>();
    private final List<List<Integer>> components = new ArrayList<>();
    private int visitedCount;

    /// @param edges the successors of each node
    StronglyConnectedComponents(List<List<Integer>> edges) {
        this.edges = edges;
        order = new int[edges.size()];
        Arrays.fill(order, UNVISITED);
        lowLink = new int[edges.size()];
        nextEdge = new int[edges.size()];
        onStack = new boolean[edges.size()];
    }

    /// Returns the nodes of each component in ascending order.
    List<List<Integer>> find() {
        for (int node = 0; node < edges.size(); node++) {
            if (order[node] == UNVISITED) {
                visit(node);
            }
        }
        return components;
    }

    private void visit(int root) {
        enter(root);
        while (!path.isEmpty()) {
            int node = path.peek();
            if (nextEdge[node] < edges.get(node).size()) {
                visitEdge(node, edges.get(node).get(nextEdge[node]++));
            } else {
                leave(node);
            }
        }
    }

    private void enter(int node) {
        order[node] = visitedCount;
        lowLink[node] = visitedCount++;
        stack.push(node);
        onStack[node] = true;
        path.push(node);
    }

    private void visitEdge(int node, int next) {
        if (order[next] == UNVISITED) {
            enter(next);
        } else if (onStack[next]) {
            lowLink[node] = Math.min(lowLink[node], order[next]);
        }
    }

    private void leave(int node) {
        path.pop();
        if (!path.isEmpty()) {
            int parent = path.peek();
            lowLink[parent] = Math.min(lowLink[parent], lowLink[node]);
        }
        if (lowLink[node] != order[node]) {
            return;
        }
        var component = new ArrayList<Integer>();
        int member;
        do {
            member = stack.pop();
            onStack[member] = false;
            component.add(member);
        } while (member != node);
        if (component.size() > 1) {
            Collections.sort(component);
            components.add(component);
        }
    }
}
