package kernels

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
)

// Set is one set of kernels.
type Set uint8

// The sets; of one architecture, slowest first.
const (
	Portable Set = iota // Go over gnark-crypto's vectors, on every architecture
	AVX2                // 8 lanes of 32 bits
	AVX512              // 16 lanes: F, BW, DQ and VL
	NEON                // arm64, 4 lanes; Keccak also uses the SHA-3 instructions if the CPU has them
)

// Variable is the environment variable that forces a set, by its name. For AVX-512, the name of an Arithmetic also forces that.
const Variable = "RPP_KERNELS"

var names = [...]string{"portable", "avx2", "avx512", "neon"}

func (s Set) String() string { return names[s] }

var active, forced, errVariable = initial(os.Getenv(Variable))

// initial is the best set, or the one that the environment asks for. A set that cannot
// run here would end the process at its first instruction, so the best one runs instead
// until someone has read Err.
func initial(name string) (Set, Arithmetic, error) {
	if name == "" {
		return best(), Fastest, nil
	}
	s, a, err := parse(name)
	if err != nil {
		return best(), Fastest, fmt.Errorf("environment variable %s: %w", Variable, err)
	}
	return s, a, nil
}

// Err is what is wrong with the environment variable, if anything: commands and tests
// refuse to start with a wrong one.
func Err() error { return errVariable }

func best() Set {
	all := Supported()
	return all[len(all)-1]
}

// Active is the set that runs.
func Active() Set { return active }

// Use makes s the set that runs and returns the one that did.
func Use(s Set) Set {
	old := active
	active = s
	return old
}

// Select applies a value of Variable: it uses that set, and forces that arithmetic or none.
func Select(name string) error {
	s, a, err := parse(name)
	if err == nil {
		active, forced = s, a
	}
	return err
}

// Selected returns the value of Variable that selects the present kernels.
func Selected() string {
	if active == AVX512 {
		return forced.String()
	}
	return active.String()
}

// Supported lists the sets that this processor can run, slowest first.
func Supported() []Set {
	sets := []Set{Portable}
	if runtime.GOARCH == "arm64" { // Go runs on none without it
		sets = append(sets, NEON)
	}
	if hasAVX2 {
		sets = append(sets, AVX2)
		if hasAVX512 {
			sets = append(sets, AVX512)
		}
	}
	return sets
}

// ByName returns the set of that name if this processor can run it; "auto" is the best.
func ByName(name string) (Set, error) {
	s, _, err := parse(name)
	return s, err
}

func parse(name string) (Set, Arithmetic, error) {
	if name == "auto" {
		return best(), Fastest, nil
	}
	var can []string
	for _, s := range Supported() {
		spellings := []string{s.String()}
		if s == AVX512 {
			spellings = arithmeticNames[:]
		}
		if i := slices.Index(spellings, name); i >= 0 {
			return s, Arithmetic(i), nil
		}
		can = append(can, spellings...)
	}
	return 0, Fastest, fmt.Errorf("kernel set %q cannot run on this CPU; use one of: auto, %s", name, strings.Join(can, ", "))
}
