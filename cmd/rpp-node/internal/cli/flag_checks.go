package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/circuit"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// RequireFlags reports missing flags in the same way as the parser. It is for flags that only one
// form of a command requires.
func RequireFlags(ctx *kong.Context, names ...string) error {
	var missing []string
	for _, f := range ctx.Flags() {
		if slices.Contains(names, f.Name) && f.Target.IsZero() {
			missing = append(missing, f.Summary())
		}
	}
	if len(missing) > 0 {
		return exit.UsageError(fmt.Errorf("missing flags: %s", strings.Join(missing, ", ")))
	}
	return nil
}

// HasFlag reports whether a flag is on the command line.
func HasFlag(ctx *kong.Context, name string) bool { return firstFlag(ctx, name) != "" }

// firstFlag returns the first of the named flags that is on the command line, or an empty string.
func firstFlag(ctx *kong.Context, names ...string) string {
	for _, step := range ctx.Path {
		if step.Flag != nil && !step.Resolved && slices.Contains(names, step.Flag.Name) {
			return step.Flag.Name
		}
	}
	return ""
}

// RefuseFlags refuses flags on the command line that belong to the other form of a command.
func RefuseFlags(ctx *kong.Context, why string, names ...string) error {
	if name := firstFlag(ctx, names...); name != "" {
		return exit.UsageError(fmt.Errorf("--%s: %s", name, why))
	}
	return nil
}

// Family finds the family that a flag names.
func Family(name string) (*circuit.Family, error) {
	f, err := circuit.ByName(name)
	if err != nil {
		return nil, exit.UsageError(fmt.Errorf("--family: %w", err))
	}
	return f, nil
}

func ProfileAndHash(profile, hash string) (soundness.Profile, merkle.Kind, error) {
	p, err := soundness.ProfileByName(profile)
	if err != nil {
		return p, 0, err
	}
	k, err := Hash(hash)
	return p, k, err
}

// Hash finds the hash that the flag --hash names.
func Hash(name string) (merkle.Kind, error) {
	k, ok := merkle.KindByName(name)
	if !ok {
		return 0, exit.UsageError(fmt.Errorf("--hash: unknown hash %q; expected poseidon2 or keccak", name))
	}
	return k, nil
}

// NameFlag improves a cluster's refusal of a field of a request. The cluster knows nothing of flags, so its remedy is
// general. If the command has a flag with the field's name, the remedy names that flag instead.
func NameFlag(ctx *kong.Context, err error) error {
	refusal, ok := errors.AsType[*fault.Error](err)
	if !ok || refusal.Code != fault.CodeField || refusal.Remedy != fault.New(fault.CodeField, "").Remedy {
		return err
	}
	field, _, _ := strings.Cut(refusal.Message, ":")
	name := strings.ReplaceAll(field, "_", "-")
	if !slices.ContainsFunc(ctx.Flags(), func(f *kong.Flag) bool { return f.Name == name }) {
		return err
	}
	remedy := "add the flag --" + name
	if HasFlag(ctx, name) {
		remedy = "correct or omit the flag --" + name
	}
	return reworded{err, strings.Replace(err.Error(), refusal.Remedy, remedy, 1)}
}

// reworded is an error with another text.
type reworded struct {
	cause error
	text  string
}

func (e reworded) Error() string { return e.text }
func (e reworded) Unwrap() error { return e.cause }
