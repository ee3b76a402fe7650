// Package members manages the members of a cluster on the leader. It admits new members, removes
// and drains nodes, keeps their addresses and versions current, retires pool workers that are gone,
// and finalises upgrades.
//
// The Rotator replaces the gossip key that the members share. The leader takes every node through three
// steps: install the new key, use it, and remove the old key. A node that missed the rotation gets the
// new key in the answer to its next report.
package members
