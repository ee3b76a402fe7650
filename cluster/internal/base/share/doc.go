// Package share divides a limited resource fairly among parties that do not trust each other, so that
// neither one party nor a small group can use all of it. The API uses it for calls, request bytes and
// audit records. The transport uses it for connections.
//
// A Budget lets its users wait for memory, and a Pressure says when the whole node is short of it. Both are safe for
// concurrent use. The other types never block, lock or read a clock, so their owner must hold its own lock during each call.
package share
