package circuit

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"rpp-node/prover/field"
)

// Value is one public value under the name that the family's document gives it. The parts of a
// group are named like "vote.height".
type Value struct {
	Name string `json:"name"`
	// Value is text, because many JSON readers round large numbers. Digests are hexadecimal.
	Value string `json:"value"`
}

// Values names public values, given by table, in the order in which the family declares them.
// All versions of a variant have the same public values, so any version can name them.
func (v *Variant) Values(publics [][]field.Elem) ([]Value, error) {
	list, err := v.values(slices.Concat(publics...))
	if err != nil {
		return nil, fmt.Errorf("%w of %s/%s: %w", ErrPublics, v.Family, v.Name, err)
	}
	return list, nil
}

// ValueNames lists the names that Values gives to the public values of any variant of the family.
func (f *Family) ValueNames() (names []string) {
	for i := range f.Variants {
		values, _ := f.Variants[i].values(nil) // A variant also names the values that it cannot decode.
		for _, v := range values {
			if !slices.Contains(names, v.Name) {
				names = append(names, v.Name)
			}
		}
	}
	return names
}

// Describe says in one sentence what the public values, given by table, state.
func (v *Variant) Describe(publics [][]field.Elem) (string, error) {
	sentence, err := v.describe(slices.Concat(publics...))
	if err != nil {
		return "", fmt.Errorf("%w of %s/%s: %w", ErrPublics, v.Family, v.Name, err)
	}
	return sentence, nil
}

// named lists the fields of a family's Publics struct, except those that the variant lacks.
func named(publics any, absent ...string) (list []Value) {
	s := reflect.ValueOf(publics)
	for i := range s.NumField() {
		name, _, _ := strings.Cut(s.Type().Field(i).Tag.Get("json"), ",")
		value := s.Field(i).Interface()
		switch text, isText := value.(encoding.TextMarshaler); {
		case slices.Contains(absent, name):
		case isText:
			b, _ := text.MarshalText() // Digests, amounts and bit sets always have a text form.
			list = append(list, Value{name, string(b)})
		case s.Field(i).Kind() == reflect.Struct:
			for _, part := range named(value) {
				list = append(list, Value{name + "." + part.Name, part.Value})
			}
		default:
			list = append(list, Value{name, fmt.Sprint(value)})
		}
	}
	return list
}
