package gossip

import (
	"fmt"
	"log/slog"
)

const redacted = "[redacted]"

// Keys are gossip keys, the one in use first. No log, error or JSON shows them by accident.
type Keys [][]byte

// String, and what follows, print nothing of the keys, whatever the verb or the encoder.
func (Keys) String() string               { return redacted }
func (Keys) Format(f fmt.State, _ rune)   { fmt.Fprint(f, redacted) }
func (Keys) LogValue() slog.Value         { return slog.StringValue(redacted) }
func (Keys) MarshalText() ([]byte, error) { return []byte(redacted), nil }

// Format prints nothing of the keys in a keyring.
func (*Keyring) Format(f fmt.State, _ rune) { fmt.Fprint(f, redacted) }

// LogValue is for package slog.
func (*Keyring) LogValue() slog.Value { return slog.StringValue(redacted) }
