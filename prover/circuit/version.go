package circuit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// ErrMinVersion is wrapped by the errors of CheckMinVersion and CheckProvable.
var ErrMinVersion = errors.New("the circuit version is too old")

// Versions lists the versions of the family's variant of that name, newest first.
func (f *Family) Versions(name string) []*Variant {
	var list []*Variant
	for _, from := range [][]Variant{f.Variants, f.Former} {
		for i := range from {
			if from[i].Name == name {
				list = append(list, &from[i])
			}
		}
	}
	slices.SortFunc(list, func(a, b *Variant) int { return cmp.Compare(b.Version, a.Version) })
	return list
}

// Version returns the family's variant of that name in that version: what a key is for
// that says so.
func (f *Family) Version(name string, version uint32) (*Variant, error) {
	if _, err := f.Variant(name); err != nil {
		return nil, err
	}
	var numbers []string
	for _, v := range f.Versions(name) {
		if v.Version == version {
			return v, nil
		}
		numbers = append(numbers, fmt.Sprint(v.Version))
	}
	return nil, fmt.Errorf("%w: version %d of %s/%s; this software version has: %s; use the software version that made the key or proof", ErrVersion, version, f.Name, name, strings.Join(numbers, ", "))
}

// Superseded reports whether a later version of the variant exists.
func (v *Variant) Superseded() bool { return v.Weakness != "" }

// NewestVersion is the highest circuit version of any family in this release.
func NewestVersion() uint32 {
	var newest uint32
	for _, f := range Families() {
		newest = max(newest, f.Variants[0].Version)
	}
	return newest
}

// CheckProvable refuses a superseded version. Such a version can prove a false statement, so nothing proves it.
func (v *Variant) CheckProvable() error {
	if v.Superseded() {
		return fmt.Errorf("%w: version %d of %s/%s is no longer proved, because %s", ErrMinVersion, v.Version, v.Family, v.Name, v.Weakness)
	}
	return nil
}

// CheckMinVersion refuses a superseded version below the minimum. The minimum 0 is the default of every
// verifier, and refuses all superseded versions. A family that has no later
// version passes, so one minimum serves all families. A minimum above NewestVersion refuses
// everything, because this release cannot know which circuits that version supersedes.
func (v *Variant) CheckMinVersion(minimum uint32) error {
	switch {
	case minimum == 0 && v.Superseded():
		return fmt.Errorf("%w: %s/%s has version %d, in which %s; prove the statement again, or accept a stored proof that you trust with "+
			"--min-version %[4]d (MinVersion in Go, min_version in the API)", ErrMinVersion, v.Family, v.Name, v.Version, v.Weakness)
	case v.Version >= minimum:
		return nil
	case v.Superseded():
		return fmt.Errorf("%w: %s/%s has version %d, but the minimum is %d; in version %d, %s", ErrMinVersion, v.Family, v.Name, v.Version, minimum, v.Version, v.Weakness)
	case minimum > NewestVersion():
		return fmt.Errorf("%w: the minimum is %d, but the newest circuit version in this software is %d", ErrMinVersion, minimum, NewestVersion())
	}
	return nil
}

// KeyName is the name under which the keys of this version are kept: the variant's for the
// first, so that keys which are there keep theirs, and one of its own for each later one,
// so that keys of several versions lie side by side.
func (v *Variant) KeyName() string {
	if v.Version <= 1 {
		return v.Name
	}
	return fmt.Sprintf("%s-v%d", v.Name, v.Version)
}

// ByKeyName returns the variant whose keys are kept under that name.
func (f *Family) ByKeyName(name string) (*Variant, error) {
	for _, from := range [][]Variant{f.Variants, f.Former} {
		for i := range from {
			if from[i].KeyName() == name {
				return &from[i], nil
			}
		}
	}
	_, err := f.Variant(name)
	return nil, cmp.Or(err, fmt.Errorf("%w: %s has no keys named %q", ErrUnknown, f.Name, name))
}

// Take returns w as a witness of this version: what it encodes to, its public values and
// its traces are those that the version asks for. The error says what w lacks for that.
func (v *Variant) Take(w Witness) (Witness, error) {
	return v.take(w)
}
