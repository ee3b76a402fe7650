// Package trust decides which certificates a node accepts.
//
// A Record lists the cluster's roots, issuer, members and removed members at one index of the Raft log. Voters derive it
// from the replicated state, and workers get it from the leader. Every node stores its record, so a restart does not
// make the node forget a member or a removal. Record.Decide is a pure function.
//
// docs/reference/certificates.md describes the rules, and docs/formats/member.md describes the file.
package trust
