package soundness

import (
	"errors"
	"fmt"
	"strings"

	"rpp-node/prover/system/weakness"
)

// DefaultFloor is the number of proven bits below which nothing is proved, verified or
// accepted for proving, unless the caller asks for less.
const DefaultFloor = 100

// BelowFloorError says that parameters are too weak for a circuit, and what would help.
type BelowFloorError struct {
	Floor    float64
	Attained Bound // the proven bound: its bits, its regime, its binding term
	Remedy   string
}

func (e *BelowFloorError) Error() string {
	w := e.Weakness()
	return fmt.Sprintf("%s: %s: %s", w.Name, w.Problem, w.Remedy)
}

// Weakness describes the refusal like a weakness of the circuit.
func (e *BelowFloorError) Weakness() weakness.Weakness {
	problem := fmt.Sprintf("%s proven bits (%s; bound by %s) are below the security floor of %g",
		FormatBits(e.Attained.Bits()), e.Attained.Name(), e.Attained.Binding().Source, e.Floor)
	return weakness.Weakness{Name: weakness.LowSecurity, Problem: problem, Remedy: e.Remedy}
}

// CheckFloor returns a *BelowFloorError if fewer bits are proven than floor, and an
// *InputError if floor is no number of bits. A floor of 0 accepts everything.
func CheckFloor(r Report, floor float64) error {
	if err := checkReal("security_floor", floor, 0, maxExtensionBits); err != nil {
		return err
	}
	proven := r.Proven()
	if proven.Bits() >= floor {
		return nil
	}
	return &BelowFloorError{Floor: floor, Attained: proven, Remedy: remedy(r, floor)}
}

// CheckFloor is the function CheckFloor for a report on a built-in family under this profile. The
// parameters of a profile are fixed, so the remedy names another profile.
func (p Profile) CheckFloor(r Report, floor float64) error {
	err := CheckFloor(r, floor)
	below, ok := errors.AsType[*BelowFloorError](err)
	if !ok || r.Warning != "" {
		return err
	}
	below.Remedy = "the parameters of a profile are fixed, so lower the floor"
	for _, other := range profiles {
		if other.provenBits(r, p) >= floor {
			below.Remedy = "prove with the profile " + other.Name
			break
		}
	}
	return err
}

// provenBits returns the bits that p proves for a circuit whose report was made under another profile.
// The figure can be a fraction of a bit too low, because it assumes that all columns grow with the degree.
func (p Profile) provenBits(r Report, of Profile) float64 {
	params, shape := p.over(r.Params.ExtensionBits/float64(of.Degree)*float64(p.Degree)), r.Shape
	shape.Functions = max(shape.Functions, (shape.Functions*p.Degree+of.Degree-1)/of.Degree)
	own, err := Analyse(params, shape)
	if err != nil {
		return 0
	}
	return own.Proven().Bits()
}

// remedy names the smallest change within the report's leeway.
func remedy(r Report, floor float64) string {
	if r.Warning != "" {
		return "correct the circuit. " + strings.TrimSuffix(r.Warning, ".")
	}
	if floor > r.Params.DigestBits {
		return fmt.Sprintf("the digest size of the commitments limits security to %s bits; lower the floor",
			FormatBits(r.Params.DigestBits))
	}
	if r.Params.LogBlowup == 0 {
		return "raise log_blowup, because nothing is proven with 0"
	}
	if raises, ok := r.Raises(floor); ok {
		return JoinSteps(nil, raises)
	}
	return "no number of queries suffices, so use an extension of higher degree, shorter tables or fewer columns"
}

// JoinSteps returns the remedy that consists of some steps and then some raises.
func JoinSteps(steps []string, raises []Raise) string {
	for _, r := range raises {
		steps = append(steps, r.String())
	}
	return strings.Join(steps, ", and ")
}
