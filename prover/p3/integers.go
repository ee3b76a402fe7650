package p3

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
)

// Integers is a [Statement] in ordinary integers. Use this form to write, print, store or send a statement.
type Integers struct {
	LogHeights []int        `json:"log_heights"`
	Publics    [][]uint64   `json:"public_values,omitempty"`
	Periodic   [][][]uint64 `json:"periodic_columns,omitempty"`
}

// Statement converts integers into a statement, and checks that it fits the circuit. It refuses an integer that is not
// below the modulus, because a proof would be about its remainder.
func (c *Circuit) Statement(in Integers) (Statement, error) {
	circuit, done, err := c.open()
	if err != nil {
		return Statement{}, err
	}
	defer done()
	st := Statement{LogHeights: slices.Clone(in.LogHeights)}
	for i, values := range in.Publics {
		publics, err := toElements(circuit.written.Field, values)
		if err != nil {
			return Statement{}, publicValueError{i, err}
		}
		st.Publics = append(st.Publics, publics)
	}
	for i, columns := range in.Periodic {
		st.Periodic = append(st.Periodic, make([][]field.Elem, len(columns)))
		for k, values := range columns {
			st.Periodic[i][k], err = toElements(circuit.written.Field, values)
			if err != nil {
				return Statement{}, fmt.Errorf("%w: table %d, column %d: %w", air.ErrPeriodic, i, k, err)
			}
		}
	}
	if _, err := circuit.checkStatement(new(st)); err != nil {
		return Statement{}, err
	}
	return st, nil
}

// Integers is the inverse of [Circuit.Statement]. It refuses a statement that has a Start.
func (c *Circuit) Integers(st Statement) (Integers, error) {
	circuit, done, err := c.open()
	if err != nil {
		return Integers{}, err
	}
	defer done()
	if len(st.Start.Sponge)+len(st.Start.Input)+len(st.Start.Output) > 0 {
		return Integers{}, errors.New("p3: Integers cannot hold Statement.Start; clear it, or use Export")
	}
	if _, err := circuit.checkStatement(new(st)); err != nil {
		return Integers{}, err
	}
	out := Integers{LogHeights: slices.Clone(st.LogHeights), Publics: toIntegers(circuit.written.Field, st.Publics)}
	for _, columns := range st.Periodic {
		out.Periodic = append(out.Periodic, toIntegers(circuit.written.Field, columns))
	}
	return out, nil
}

// publicValueError reports a public value that is no element of the field. It matches system.ErrPublics, whose own text is
// about the number of the values.
type publicValueError struct {
	table int
	err   error
}

func (e publicValueError) Error() string {
	return fmt.Sprintf("p3: the public values of table %d: %v", e.table, e.err)
}

func (publicValueError) Is(target error) bool { return target == system.ErrPublics }

func toElements(f *field.Field, values []uint64) ([]field.Elem, error) {
	elements := make([]field.Elem, len(values))
	for i, v := range values {
		if v >= uint64(f.Modulus()) {
			return nil, fmt.Errorf("value %d is %d, but must be below the modulus %d", i, v, f.Modulus())
		}
		elements[i] = f.FromUint(v)
	}
	return elements, nil
}

func toIntegers(f *field.Field, lists [][]field.Elem) (out [][]uint64) {
	for _, elements := range lists {
		values := make([]uint64, len(elements))
		for i, e := range elements {
			values[i] = uint64(f.Uint(e))
		}
		out = append(out, values)
	}
	return out
}
