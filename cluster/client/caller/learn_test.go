package caller

import (
	"slices"
	"strings"
	"testing"
)

func TestLearningVoters(t *testing.T) {
	for name, c := range map[string]struct {
		header, from string
		want         []string // nil: no change
	}{
		"a new voter":                {"a:1,b:1,c:1", "a:1", []string{"a:1", "b:1", "c:1"}},
		"a replaced voter":           {"a:1,c:1", "a:1", []string{"a:1", "c:1"}},
		"another order":              {"b:1,a:1", "a:1", nil},
		"the address that works":     {"c:1", "a:1", []string{"c:1", "a:1"}},
		"an address that was passed": {"a:1,c:1", "balancer:1", []string{"a:1", "c:1"}},
		"no header":                  {"", "a:1", nil},
		"an invalid address":         {"c:1,d:port", "a:1", nil},
		"too many":                   {strings.Repeat("c:1,", 1000) + "d:1", "a:1", nil},
	} {
		var got []string
		l := &learningVoters{known: []string{"a:1", "b:1"}, changed: func(voters []string) { got = voters }, store: func([]string) {}}
		l.learn(c.header, c.from)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
