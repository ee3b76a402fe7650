package authoring

import (
	"fmt"
	"iter"
	"path"
	"runtime"
	"slices"
	"strings"
	"unique"
)

// Notes belong to one builder. They have no calls if a built-in circuit or the prover has made the builder.
type Notes struct {
	Created Site
	// Constraints and Lookups have the order of the table's lists.
	Constraints, Lookups []Call
	// Foreign are the calls that were given an expression of an unrelated builder.
	Foreign []Site
	// Periodic describes the periodic columns by their numbers. It omits those that come from air.Extend.
	Periodic map[int]Periodic
	// Bound are the public values that need no constraint.
	Bound []int
	// Allowances are the calls of Allow, and AllowedLeaves has the columns and public values that their bodies have named.
	Allowances    []Allowance
	AllowedLeaves map[AllowedLeaf]bool
	// Replacements are the calls of SetPreprocessed that have discarded other values.
	Replacements []Call
	// LargeConstants are the integers that were not below the modulus.
	LargeConstants []Constant
	// BaseConstraints and BaseMessages belong to the table that air.Extend has started from.
	BaseConstraints []int32
	BaseMessages    []Message
}

// Allowance marks the findings with a code as intended.
type Allowance struct {
	Site       Site
	Code       string
	WholeTable bool
}

// AllowedLeaf is a column or a public value, with the code of an allowance.
type AllowedLeaf struct {
	Code  string
	Op    uint8 // an air.Op
	Index int
}

// Constant is an integer that an author has passed.
type Constant struct {
	Call
	Value uint64
}

// Message has the nodes of a message's fields.
type Message struct {
	Bus    string
	Fields []int32
}

// Call is a call of a builder, such as an assertion or a lookup.
type Call struct {
	Site Site
	// Conditions are the nodes of the enclosing calls of When and If on the same builder.
	Conditions []int32
	// Allowed has the codes of the enclosing calls of Allow.
	Allowed []string
}

// Periodic is a periodic column.
type Periodic struct {
	Site   Site
	Values []uint64 // nil if each statement has its own values
}

// stack is deep enough to show a call of When around many layers of helper functions.
type stack [64]uintptr

// Site is the top of a call stack. Equal sites share their memory. The zero value is an unknown site.
type Site struct{ stack unique.Handle[stack] }

// Here returns the site from which its caller was called.
func Here() Site {
	var s stack
	runtime.Callers(3, s[:])
	return Site{unique.Make(s)}
}

// CalledByAuthor reports whether its caller was called from outside the prover and its built-in circuits.
func CalledByAuthor() bool {
	caller := make([]uintptr, 1)
	runtime.Callers(3, caller)
	frame, _ := runtime.CallersFrames(caller).Next()
	return isAuthors(frame)
}

func isAuthors(frame runtime.Frame) bool {
	return !strings.HasPrefix(frame.Function, "rpp-node/prover/") || strings.HasSuffix(frame.File, "_test.go")
}

// Frames returns the calls, beginning with the innermost.
func (s Site) Frames() iter.Seq[runtime.Frame] {
	return func(yield func(runtime.Frame) bool) {
		if s == (Site{}) {
			return
		}
		padded := s.stack.Value()
		counters := slices.DeleteFunc(padded[:], func(pc uintptr) bool { return pc == 0 })
		frames := runtime.CallersFrames(counters)
		for more := len(counters) > 0; more; {
			var frame runtime.Frame
			frame, more = frames.Next()
			if !yield(frame) {
				return
			}
		}
	}
}

// Line returns the file and the line of the author's innermost call, such as "main.go:12", or "" if they are unknown.
func (s Site) Line() string {
	for frame := range s.Frames() {
		if isAuthors(frame) {
			return fmt.Sprintf("%s:%d", path.Base(frame.File), frame.Line)
		}
	}
	return ""
}
