package cli

import (
	"fmt"

	"rpp-node/cluster/config"
	"rpp-node/prover/platform/plaintext"
)

// ByteSize is a positive number of bytes in a flag or an environment variable, as config.ParseBytes reads it.
type ByteSize int64

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *ByteSize) UnmarshalText(text []byte) error {
	size, err := config.ParseBytes(string(text))
	if err != nil || size < 1 {
		return fmt.Errorf("%s is not a valid size; use a value such as 300MiB or 2GiB", plaintext.Quote(string(text)))
	}
	*b = ByteSize(size)
	return nil
}
