package circuit

import (
	"errors"
	"strings"
	"testing"
)

// Every version of every variant is found by its number and by the name of its keys, and no
// two share either.
func TestVersions(t *testing.T) {
	for _, f := range Families() {
		keys := map[string]bool{}
		for i := range f.Variants {
			newest := &f.Variants[i]
			versions := f.Versions(newest.Name)
			count := int(newest.Version)
			if strings.HasPrefix(newest.Name, "segment-") {
				count-- // it came with version 2
			}
			if len(versions) != count || versions[0] != newest {
				t.Errorf("%s/%s: %d versions, the newest is %d: an earlier one is kept for ever", f.Name, newest.Name, len(versions), newest.Version)
			}
			for n, v := range versions {
				if v.Version != newest.Version-uint32(n) || v.Name != newest.Name || len(v.Heights) == 0 {
					t.Errorf("%s/%s: version %d has number %d", f.Name, v.Name, n, v.Version)
				}
				if found, err := f.Version(v.Name, v.Version); err != nil || found != v {
					t.Errorf("%s/%s version %d: %v", f.Name, v.Name, v.Version, err)
				}
				if found, err := f.ByKeyName(v.KeyName()); err != nil || found != v {
					t.Errorf("%s: keys %s: %v", f.Name, v.KeyName(), err)
				}
				if keys[v.KeyName()] || !nameRule.MatchString(v.KeyName()) || v.Version == 1 && v.KeyName() != v.Name {
					t.Errorf("%s/%s version %d: keys are named %q", f.Name, v.Name, v.Version, v.KeyName())
				}
				keys[v.KeyName()] = true
			}
			for _, version := range []uint32{0, newest.Version + 1} {
				if _, err := f.Version(newest.Name, version); !errors.Is(err, ErrVersion) {
					t.Errorf("%s/%s version %d: %v", f.Name, newest.Name, version, err)
				}
			}
		}
		if _, err := f.ByKeyName("block-4-v1"); !errors.Is(err, ErrUnknown) {
			t.Errorf("%s: %v", f.Name, err)
		}
	}
}
