// Package share divides a bounded resource among parties that do not trust each other, so that
// no party, and no small group of parties, can take all of it. The API uses it for calls, for
// request bytes and for audit records, and the transport for connections.
//
// Nothing here waits, locks or reads a clock. The owner holds its own lock around each call.
package share
