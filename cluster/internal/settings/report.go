package settings

import "slices"

// Report is what a voter's configuration says about the cluster settings.
type Report struct {
	Voter string
	// Values is empty if the voter has not reported.
	Values Values
	// Unproposed has the values of the voter's file that differ from Values, such as a value above the maximum.
	Unproposed Values
	// Omitted lists the keys that the voter's file lacks. The file asks for no value of such a key.
	Omitted []string
}

// Knows reports whether the voter has reported a key.
func (r Report) Knows(key string) bool {
	_, known := r.Values[key]
	return known
}

// InFile returns the value that the voter's file asks for, or false if it asks for none or is unknown.
func (r Report) InFile(key string) (uint64, bool) {
	if value, ok := r.Unproposed[key]; ok {
		return value, true
	}
	return r.Values[key], r.Knows(key) && !slices.Contains(r.Omitted, key)
}
