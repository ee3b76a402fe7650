// Package redact prevents secrets in protobuf messages from being printed by accident. A field
// that is marked debug_redact prints as [redacted], with any formatting verb or encoder and at
// any nesting depth. The protobuf packages call this package for each message that contains such
// a field. The wire encoding is not affected. The package starts no goroutines.
package redact
