// Package hosts parses the network addresses that users enter, and resolves host names to the IP
// addresses to dial or to listen on. The configuration uses it to validate addresses, nodes use
// it to listen, and gossip uses it to resolve names.
//
// A name that means loopback is never bound to another interface. A name that cannot be resolved
// is an error, and never falls back to listening on all interfaces.
//
// If Listen binds several addresses, it starts one goroutine for each. They have exited when
// Close returns.
package hosts
