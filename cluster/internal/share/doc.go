// Package share divides a limited resource fairly among parties that do not trust each other, so that
// neither one party nor a small group can use all of it. The API uses it for calls, request bytes and
// audit records. The transport uses it for connections.
//
// The package never blocks, locks or reads a clock. The owner must hold its own lock during each call.
package share
