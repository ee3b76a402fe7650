package cli

import (
	"fmt"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/system/weakness"
)

// WeaknessFlags has the flag with which a command accepts weaknesses of a user's own circuit.
type WeaknessFlags struct {
	AcceptWeakness []string `placeholder:"NAME" help:"Accept this weakness of your own circuit, such as short-salt, although it can leak the witness or prove a false statement. Repeat the flag for more names. Default: none."`
}

// Accepted returns the accepted weaknesses.
func (f *WeaknessFlags) Accepted() (weakness.Set, error) {
	accepted, err := weakness.Parse(f.AcceptWeakness)
	if err != nil {
		return 0, exit.UsageError(fmt.Errorf("--accept-weakness: %w", err))
	}
	return accepted, nil
}
