//go:build !arm64

package keccak

import "testing"

// withoutSHA3 has nothing to repeat, because only arm64 has two versions of the rounds in one set.
func withoutSHA3(*testing.T, func(*testing.T)) {}
