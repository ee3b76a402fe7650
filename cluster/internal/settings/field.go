package settings

import (
	"math"
	"reflect"
	"strconv"
	"sync"

	"rpp-node/cluster/config"
)

// fieldPaths has the position of every key in config.Config, including the keys that are not cluster settings.
var fieldPaths = sync.OnceValue(func() map[string][]int {
	paths := map[string][]int{}
	for section := range reflect.TypeFor[config.Config]().Fields() {
		for field := range section.Type.Fields() {
			paths[section.Tag.Get("toml")+"."+field.Tag.Get("toml")] = []int{section.Index[0], field.Index[0]}
		}
	}
	return paths
})

func (s *Setting) field(c *config.Config) reflect.Value {
	return reflect.ValueOf(c).Elem().FieldByIndex(fieldPaths()[s.Key])
}

// In returns the value in a configuration, even if it is above the maximum.
func (s *Setting) In(c config.Config) uint64 {
	switch f := s.field(&c); {
	case f.CanInt():
		return uint64(f.Int())
	case f.CanUint():
		return f.Uint()
	case f.Float() == 0: // The bits of -0 would count as the largest value.
		return 0
	default:
		return math.Float64bits(f.Float())
	}
}

func (s *Setting) put(c *config.Config, value uint64) {
	switch f := s.field(c); {
	case f.CanInt():
		f.SetInt(int64(value))
	case f.CanUint():
		f.SetUint(value)
	default:
		f.SetFloat(math.Float64frombits(value))
	}
}

// Default returns the value of an empty configuration file.
func (s *Setting) Default() uint64 { return s.In(config.Default()) }

// typed returns a value with the type that it has in a configuration.
func (s *Setting) typed(value uint64) any {
	var c config.Config
	s.put(&c, value)
	return s.field(&c).Interface()
}

// Text formats a value as an operator would write it.
func (s *Setting) Text(value uint64) string {
	switch v := s.typed(value).(type) {
	case config.Duration:
		return v.String()
	case config.Bytes:
		return v.String()
	case float64:
		return strconv.FormatFloat(v, 'g', -1, 64)
	case int:
		return strconv.Itoa(v)
	}
	return strconv.FormatUint(value, 10)
}
