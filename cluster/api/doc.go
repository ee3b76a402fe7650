// Package api implements the cluster's RPC API: the protobuf definitions, the server that
// authenticates, authorises and validates each request, and the client.
//
// A node is a voter, which takes part in Raft, or a worker, which makes proofs. A tenant is the
// account that owns jobs.
//
// A node creates one Server over its backends, which cluster/node implements, and serves it on
// the TLS port. gRPC, gRPC-web and JSON use the same routes. The server handles a request in the
// following steps. A request that fails a step does not incur the cost of the later steps.
//
//  1. The path must be in the route table.
//  2. The server identifies the caller by the connection's certificate. If a voter forwarded
//     the call, the server verifies the certificate that the voter saw, and uses that instead.
//  3. The permission table (cluster/network/identity) must grant the action to the caller's role.
//  4. There must be capacity for the call. Request slots and body bytes are limited per class,
//     role, tenant and caller.
//  5. If only the leader can handle the call and this node is not the leader, a voter forwards a
//     user's call once. Other callers, and those of a worker, are given the leader's address.
//  6. The message is decoded within the route's size limits, and its fields are validated.
//  7. The tenant must be the caller's own, unless the role may act for all tenants. Another
//     tenant's job is reported as not found.
//  8. The backend runs the call. The contract of all backends is at the top of backend.go.
//  9. For a user, the texts of a unary answer or a job watch are filtered (cluster/internal/redact).
//
// The leader repeats all of these steps for a forwarded call. Errors are *fault.Error in both the
// server and the client.
//
// Calls run on the server's goroutines, and a Client's calls run on the caller's goroutine. A
// forwarded call has an extra goroutine, which cancels the call if the leader changes and
// exits when the call ends.
package api

//go:generate go run ./internal/gen
