package circuit

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"rpp-node/prover/field"
)

// changer tries a witness with one field changed after another, whatever type it has.
type changer struct {
	names   []string       // what a text may say instead
	digests int            // met so far
	longest map[string]int // length of each list, by its field
	try     func(path string)
}

func (c *changer) change(v reflect.Value, path string) {
	was := reflect.ValueOf(v.Interface())
	for _, other := range c.others(v, path) {
		v.Set(other.Convert(v.Type()))
		c.try(path)
		v.Set(was)
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				c.change(v.Field(i), strings.TrimPrefix(path+"."+f.Name, "."))
			}
		}
	case reflect.Array, reflect.Slice:
		only := -1
		if v.Type().Elem() == reflect.TypeFor[field.Elem]() && testing.Short() {
			c.digests++
			only = c.digests % v.Len()
		}
		for i := range v.Len() {
			if only < 0 || i == only {
				c.change(v.Index(i), fmt.Sprintf("%s[%d]", path, i))
			}
		}
	}
}

// others are values that could stand in the place of v, but for changes of its parts.
func (c *changer) others(v reflect.Value, path string) (all []reflect.Value) {
	switch v.Kind() {
	case reflect.Struct, reflect.Array:
	case reflect.Slice:
		n := v.Len()
		c.longest[fieldOf(path)] = max(c.longest[fieldOf(path)], n)
		for i := range n {
			without := reflect.AppendSlice(v.Slice3(0, i, i), v.Slice(i+1, n))
			twice := reflect.AppendSlice(v.Slice3(0, i+1, i+1), v.Slice(i, n))
			all = append(all, without, twice)
		}
		all = append(all, reflect.Append(v.Slice3(0, n, n), reflect.Zero(v.Type().Elem())))
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		all = append(all, reflect.ValueOf(v.Uint()^1))
		if v.Type() != reflect.TypeFor[field.Elem]() {
			all = append(all, reflect.ValueOf(v.Uint()^1<<(v.Type().Bits()-1)))
		}
	case reflect.Bool:
		all = append(all, reflect.ValueOf(!v.Bool()))
	case reflect.String:
		for _, name := range c.names {
			if name != v.String() {
				all = append(all, reflect.ValueOf(name))
			}
		}
	case reflect.Pointer:
		all = append(all, reflect.New(v.Type().Elem()))
	default:
		panic(fmt.Sprintf("%s is a %s: say here what else it could be", path, v.Type()))
	}
	return all
}
