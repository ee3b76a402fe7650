package settings

import (
	"encoding"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/prover/platform/plaintext"
)

// Settable returns the setting of a key that an operator has typed, if a command can override it.
func Settable(key string) (*Setting, error) {
	s := Named(key)
	switch {
	case s != nil && s.Elsewhere == "":
		return s, nil
	case s != nil:
		return nil, refusal(s.Elsewhere, "%s cannot be changed with this command", key)
	case fieldPaths()[key] != nil:
		return nil, refusal("edit the node's configuration file, and restart the node", "%s is not a cluster setting: each node has its own value", key)
	}
	remedy := "list the keys with 'rpp-node cluster settings'"
	if similar := similarKey(key); similar != "" {
		return nil, refusal(remedy, "unknown key %s (did you mean %s?)", plaintext.Quote(key), similar)
	}
	return nil, refusal(remedy, "unknown key %s", plaintext.Quote(key))
}

func refusal(remedy, format string, args ...any) error {
	err := fault.New(fault.CodeField, format, args...)
	err.Remedy = remedy
	return err
}

// similarKey returns the key that most resembles a mistyped key, or nothing. The section may be missing or wrong.
func similarKey(typed string) (best string) {
	name := func(key string) string { return key[strings.LastIndex(key, ".")+1:] }
	typed = strings.ToLower(typed)
	least := len(name(typed))/3 + 1
	for _, key := range slices.Sorted(maps.Keys(fieldPaths())) {
		if d := min(editDistance(typed, key), editDistance(name(typed), name(key))); d < least {
			best, least = key, d
		}
	}
	return best
}

// editDistance is the Levenshtein distance of two texts, in bytes.
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0]++
		for j := range len(b) {
			if a[i] != b[j] {
				diagonal++
			}
			diagonal, row[j+1] = row[j+1], min(diagonal, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}

// Parse reads a value as it is written in a file, with or without quotation marks. Check tells whether it is valid.
func (s *Setting) Parse(text string) (uint64, error) {
	text = strings.Trim(text, `'" `)
	var c config.Config
	var err error
	if withUnit, ok := s.field(&c).Addr().Interface().(encoding.TextUnmarshaler); ok {
		err = withUnit.UnmarshalText([]byte(text))
	} else if config.Decode([]byte(s.Key+" = "+text), &c, "") != nil {
		err = fmt.Errorf("%s is not a number such as %s", plaintext.Quote(text), s.Text(s.Default()))
	}
	if err != nil {
		return 0, refusal("write the value as in the configuration file", "%s: %w", s.Key, err)
	}
	return s.rounded(s.In(c)), nil
}

// Check returns an error if a value is out of range, or conflicts with one of the present values.
func (s *Setting) Check(value uint64, present Values) error {
	const remedy = "choose a value in that range"
	if s.Exceeds(value) {
		return refusal(remedy, "%s: %s: must be at most %s", s.Key, s.Text(value), s.MaxText())
	}
	// These values conflict with no valid value of their partners.
	values := Values{tenantJobs: 1, heartbeat: uint64(heartbeatMin), lease: uint64(leaseMax)}
	if partner, known := present[s.partner]; known {
		values[s.partner] = partner
	}
	values[s.Key] = value
	c := values.Over(config.Default())
	var invalid *config.Error
	switch err := c.Check(); {
	case !errors.As(err, &invalid):
		return err
	case invalid.Key != s.Key:
		return refusal("change "+invalid.Key+" first", "%s = %s conflicts with %s: %s", s.Key, s.Text(value), invalid.Key, invalid.Why)
	}
	return refusal(remedy, "%s: %s", s.Key, invalid.Why)
}
