// Package transport provides a node's single TLS 1.3 listener, and the dialer for connections to
// other nodes.
//
// ALPN selects the protocol of a connection: Raft, a Relay, a feed of attached traces, a link between two workers, or
// HTTP for the API. A client without ALPN gets HTTP. cluster/internal/replication/raft uses RaftLayer. The API uses HTTP, NewServer
// and PeerOf. Code that calls another node uses Dialer.
//
// Invariants:
//
//   - Package identity verifies both sides against the cluster's root certificates. It uses URI
//     names, never DNS names or addresses. TLS sessions are not resumed, so every connection checks
//     whether its peer was revoked.
//   - A client with no certificate or an expired certificate can use only HTTP, as Anonymous and for
//     a short time. Raft requires a voter's certificate.
//   - Connections are limited (limits.go) per peer, in total, and during the handshake. If too many
//     handshakes are in progress, the oldest is closed to admit a new one. An HTTP client beyond another
//     limit is told the reason (refusal.go).
//   - A new certificate is used from the next handshake on, and later calls use new connections. A
//     connection is valid only until the certificates that opened it expire. After that, PeerOf
//     returns no identity and CloseEnded closes the connection.
//
// The underlying listener and dialer are injected. The Listener has one goroutine that accepts
// connections, one for each handshake and two for each relayed connection. All have exited when
// Close returns. The caller that accepts a connection owns it.
package transport
