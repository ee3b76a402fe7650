package offline

import (
	"errors"
	"fmt"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/system/soundness"
)

// SecurityFloor is the security floor in force: the flag's, else the default one, which falls
// where a development profile is asked for by name.
func SecurityFloor(flag *float64, asked string) float64 {
	if flag != nil {
		return *flag
	}
	if p, err := soundness.ProfileByName(asked); err == nil && p.Development() {
		return 0
	}
	return soundness.DefaultFloor
}

// lowerFloor adds to the error of a proof with too few bits how to ask for fewer.
func lowerFloor(err error) error {
	var below *soundness.BelowFloorError
	if errors.As(err, &below) {
		return fmt.Errorf("%w; or pass --security-floor to accept fewer bits", err)
	}
	return err
}

// witnessError gives a witness that proves nothing its place among rejections. Broken
// constraints have codes of their own.
func witnessError(err error) error {
	var w *engine.InvalidWitness
	if errors.As(err, &w) && !w.Broken {
		return fmt.Errorf("%w: %w", exit.ErrRejected, w.Err)
	}
	return err
}

// ReadWitness reads a witness file. If family is empty, it returns the family that the file names.
func ReadWitness(family, file string) (string, []byte, error) {
	b, err := fileio.ReadChecked(file, circuit.MaxWitnessBytes, func(head []byte) error {
		if plaintext.MayBeJSON(head) {
			return nil
		}
		if _, err := circuit.FamilyOf(head); err != nil {
			return fmt.Errorf("%w: %w", exit.ErrRejected, err)
		}
		return nil
	})
	if err == nil && plaintext.IsBlank(b) {
		empty := fmt.Errorf("%s: the file is empty, but should be a witness", file)
		if family == "" {
			return "", nil, exit.UsageError(empty)
		}
		return "", nil, fmt.Errorf("%w: %w", exit.ErrRejected, empty)
	}
	if err != nil || family != "" {
		return family, b, err
	}
	f, err := circuit.FamilyOf(b)
	if err != nil {
		return "", nil, exit.UsageError(fmt.Errorf("%s: %w; pass --family to see what the family's reader expects", file, err))
	}
	return f.Name, b, nil
}

// LoadWitness reads a witness file and finds the variant that it is for. The family's name may be empty.
func LoadWitness(name, file string) (*family.Prepared, error) {
	if name != "" {
		if _, err := cli.Family(name); err != nil {
			return nil, err
		}
	}
	name, b, err := ReadWitness(name, file)
	if err != nil {
		return nil, err
	}
	in, err := family.Prepare(name, b)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", exit.ErrRejected, file, err)
	}
	return in, nil
}
