// Package members manages the members of a cluster on the leader. It admits new members, removes
// and drains nodes, keeps their addresses and versions current, retires pool workers that are gone,
// and finalises upgrades.
package members
