package weakness

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Name identifies a kind of weakness. The names never change, and the Rust crate has the same ones.
type Name string

// These weaknesses can leak a witness.
const (
	ShortTable   Name = "short-table"
	FewCodewords Name = "few-codewords"
	ShortSalt    Name = "short-salt"
	RevealedBus  Name = "revealed-bus"
)

// These weaknesses can prove a false statement.
const (
	TableBelowCap   Name = "table-below-cap"
	WeakHash        Name = "weak-hash"
	UnsoundLookup   Name = "unsound-lookup"
	UnboundPeriodic Name = "unbound-periodic"
)

// LowSecurity names the refusal of a proof that has fewer proven bits than the floor. Accepting it removes the floor.
const LowSecurity Name = "low-security"

var names = []Name{ShortTable, FewCodewords, ShortSalt, RevealedBus, TableBelowCap, WeakHash, UnsoundLookup, UnboundPeriodic, LowSecurity}

// Names returns all names.
func Names() []Name { return slices.Clone(names) }

// Set is a set of names. The operators |, & and &^ combine sets.
type Set uint16

var (
	// Leaks has the weaknesses that can leak a witness.
	Leaks = Of(ShortTable, FewCodewords, ShortSalt, RevealedBus)
	// Masks has the leaks that the protocol itself refuses, unless system.System.Accepted has them.
	Masks = Of(ShortTable, FewCodewords)
	// Unsound has the weaknesses that can prove a false statement.
	Unsound = Of(TableBelowCap, WeakHash, UnsoundLookup, UnboundPeriodic)
)

// Of returns the set of some names. It omits unknown names.
func Of(list ...Name) (s Set) {
	for i, name := range names {
		if slices.Contains(list, name) {
			s |= 1 << i
		}
	}
	return s
}

// Has reports whether a name is in the set.
func (s Set) Has(name Name) bool { return s&Of(name) != 0 }

// Strings returns the names in the form that Parse reads.
func (s Set) Strings() (list []string) {
	for _, name := range names {
		if s.Has(name) {
			list = append(list, string(name))
		}
	}
	return list
}

// ErrUnknown is wrapped by the error for a text that names no weakness.
var ErrUnknown = errors.New("unknown weakness")

// Parse returns the set of the names that a user has accepted. It ignores empty texts.
func Parse(texts []string) (s Set, err error) {
	for _, text := range texts {
		name := Name(strings.TrimSpace(text))
		if name != "" && !slices.Contains(names, name) {
			return 0, fmt.Errorf("%w %.40q; the names are %s", ErrUnknown, text, strings.Join(Of(names...).Strings(), ", "))
		}
		s |= Of(name)
	}
	return s, nil
}
