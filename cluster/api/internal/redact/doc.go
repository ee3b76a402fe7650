// Package redact prevents secrets in protobuf messages from being printed by accident. A field
// that is marked debug_redact prints as [redacted], also in a nested message, unless that message
// is the value of a map. Each message that contains such a field calls this package from its
// methods for fmt and slog, and an internal message also from its method for encoding/json (see
// secrets.go in the protobuf packages). The wire encoding is not affected. The package starts no
// goroutines.
package redact
