package aggregate

import (
	"fmt"
	"slices"
)

// CheckMinVersion refuses an aggregate whose set allows leaves of a superseded circuit version below
// the minimum, or of any superseded version if the minimum is 0. The aggregate does not say which of its set's keys its leaves have, but its items do:
// see Leaves.CheckMinVersion.
func (v *Verified) CheckMinVersion(minimum uint32) error {
	return v.allowedKeys().checkMinVersion(minimum)
}

// allowedKeys returns the keys of the aggregate's set, and of the sets that this set can adopt.
func (v *Verified) allowedKeys() (keys leafKeys) {
	own := v.set
	if own == nil { // the caller has had a node verify the file
		own = SetOf(v.ChainID)
	}
	for _, s := range append([]*Set{own}, own.adoptable...) {
		for _, l := range s.programs {
			if l.Leaf != nil {
				keys.add(l.Leaf)
			}
		}
	}
	return keys
}

// leafKeys lists the keys that some leaves can have.
type leafKeys []*leafListing

func (keys *leafKeys) add(k *leafListing) {
	if !slices.Contains(*keys, k) {
		*keys = append(*keys, k)
	}
}

func (keys leafKeys) checkMinVersion(minimum uint32) error {
	for _, k := range keys {
		variant, err := k.find()
		if err == nil {
			err = variant.CheckMinVersion(minimum)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (keys leafKeys) weakness() string {
	for _, k := range keys {
		if v, err := k.find(); err == nil && v.Superseded() {
			return fmt.Sprintf("in version %d of %s/%s, %s", v.Version, v.Family, v.Name, v.Weakness)
		}
	}
	return ""
}
