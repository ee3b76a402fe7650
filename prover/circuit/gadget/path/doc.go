// Package path proves Merkle paths in a circuit. It can prove that a leaf is at a given position
// under a root, and that replacing one leaf changes one root into another.
//
// A circuit includes Table, or UpdateTable, which proves both kinds of statement. The circuit's own
// tables call Ask and AskUpdate. A Recorder or an UpdateRecorder generates the trace. First, every
// table records its requests. Then Trace writes the path table and requests its nodes from
// gadget.Permutations. Finally, Permutations generates its own trace.
//
// The trees are those of prover/chain/tree. gadget.Node has no feed-forward. By inverting the
// permutation, anyone can find children for any digest, and therefore any number of nodes that have
// a path to a given root. Node is safe here for two reasons:
//
//   - The opened leaf is a gadget.Hash that the same circuit proves. One of the attacker's nodes
//     must therefore be the Hash of some message. That is a collision between two lists, which
//     takes 2^123 steps, like a collision of Hash itself.
//   - The requesting table fixes the depth. An attacker therefore cannot present an inner node as a
//     leaf with a shorter path, or a node below a leaf with a longer path.
//
// Recorders are not safe for concurrent use. Parallel work runs in a gadget.Loop.
package path
