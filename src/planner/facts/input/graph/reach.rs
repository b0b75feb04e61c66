//! What is reached from a node through any number of links. A node that reaches itself is in a
//! circle.

use std::collections::{BTreeMap, BTreeSet};

/// All that `next` leads to from these `starts`. They are among it only if a link leads back.
pub(super) fn reached<Node: Ord + Clone, Next: IntoIterator<Item = Node>>(
    starts: impl IntoIterator<Item = Node>,
    next: impl Fn(&Node) -> Next,
) -> BTreeSet<Node> {
    let mut found = BTreeSet::new();
    let mut pending: Vec<_> = starts.into_iter().collect();
    while let Some(node) = pending.pop() {
        pending.extend(next(&node).into_iter().filter(|other| found.insert(other.clone())));
    }
    found
}

/// What each node reaches.
#[derive(Clone, Debug)]
pub(super) struct Reach<Node>(BTreeMap<Node, BTreeSet<Node>>);

impl<Node> Default for Reach<Node> {
    fn default() -> Self {
        Reach(BTreeMap::new())
    }
}

impl<Node: Ord + Clone> Reach<Node> {
    pub fn over(links: impl IntoIterator<Item = (Node, Node)>) -> Reach<Node> {
        let mut direct: BTreeMap<Node, BTreeSet<Node>> = BTreeMap::new();
        for (from, to) in links {
            direct.entry(from).or_default().insert(to);
        }

        let next = |node: &Node| direct.get(node).into_iter().flatten().cloned();
        Reach(direct.keys().map(|node| (node.clone(), reached([node.clone()], next))).collect())
    }

    pub fn from<'r>(&'r self, node: &Node) -> impl Iterator<Item = &'r Node> + use<'r, Node> {
        self.0.get(node).into_iter().flatten()
    }

    pub fn leads(&self, from: &Node, to: &Node) -> bool {
        self.0.get(from).is_some_and(|reached| reached.contains(to))
    }
}
