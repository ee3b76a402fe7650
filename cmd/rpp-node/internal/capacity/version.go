package capacity

import (
	"strconv"
	"strings"
)

// splitVersion separates a variant from the suffix that keys have from circuit version 2 on. Without one the version is 0.
func splitVersion(variant string) (name string, version int) {
	if i := strings.LastIndex(variant, "-v"); i >= 0 {
		if n, err := strconv.Atoi(variant[i+len("-v"):]); err == nil && n > 0 {
			return variant[:i], n
		}
	}
	return variant, 0
}

// matching is the shape whose proofs give the time of s. That is s itself if it was recorded. Otherwise a key
// without a version suffix matches the latest recorded version of its variant.
func (d recorded) matching(s shape) shape {
	if len(d.proofs[s].best()) > 0 {
		return s
	}
	best, latest := s, 0
	for other := range d.proofs {
		p, version := other.parts(), 0
		if p[1], version = splitVersion(p[1]); p == s.parts() && version > 0 && (version > latest || version == latest && other.cells > best.cells) {
			best, latest = other, version
		}
	}
	return best
}

// calibrated is the key whose calibration gives the time of s, by the same rule.
func (d recorded) calibrated(s shape) string {
	p := s.parts()
	own, latest := p[0]+"/"+p[1], 0
	if d.Rates[own] > 0 {
		return s.key
	}
	key := s.key
	for name := range d.Rates {
		if base, version := splitVersion(name); base == own && version > latest {
			key, latest = name+strings.TrimPrefix(s.key, own), version
		}
	}
	return key
}
