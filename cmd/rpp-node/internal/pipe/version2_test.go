package pipe

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/proving"
	"rpp-node/prover/system"
	"rpp-node/prover/testenv"
)

const (
	seedA = "the first seed has 32 bytes, too"
	seedB = "a second seed with 32 bytes, too"
)

// withSeed turns a request of version 1 into one of version 2.
func withSeed(request []byte, seed string) []byte { return appendString(slices.Clone(request), seed) }

func newHidingJob(logRows int) *job {
	return newJobWith(logRows, 3, 0, 2, system.Hiding{RandomCodewords: 4})
}

func TestTheSeedDecidesAHidingProof(t *testing.T) {
	c, j := start(t), newHidingJob(5)
	c.version = version2
	prove := func(seed string) []byte { return c.proveWith(j, withSeed(j.request(actionProve), seed)).payload }
	first, other, again := prove(seedA), prove(seedB), prove(seedA)
	if bytes.Equal(first, other) || !bytes.Equal(first, again) {
		t.Errorf("another seed gives the same proof: %v; the same seed does: %v", bytes.Equal(first, other), bytes.Equal(first, again))
	}
}

func TestHidingCallsAreRefused(t *testing.T) {
	c, j := start(t), newHidingJob(5)
	request := j.request(actionProve)
	for _, test := range []struct {
		version byte
		job     *job
		request []byte
		want    string
	}{
		{version1, j, request, "no seed"},
		{version2, j, withSeed(request, ""), "no seed"},
		{version2, j, withSeed(request, seedA[:31]), "malformed"},
		{version2, j, request, "malformed"},
		{version1, j, withSeed(request, seedA), "malformed"},
	} {
		c.version = test.version
		a := c.call(test.job, test.request)
		text := string(a.payload)
		if a.last != frameError || class(a.payload[0]) != classInvalid || !strings.Contains(text, test.want) || strings.Contains(text, seedA[:8]) {
			t.Errorf("version %d: frame %d, %.300q, want an error with %q", test.version, a.last, text, test.want)
		}
	}
}

func TestFrugalModeIsChosenAndAnnounced(t *testing.T) {
	testenv.Long(t)
	j := newJobWith(11, 600, 0, 4, system.Hiding{})
	normal, frugal := proving.CustomFootprint(j.sys, j.st, 2, false).Peak, proving.CustomFootprint(j.sys, j.st, 2, true).Peak
	request := withSeed(j.request(actionProve), "")
	var first []byte
	for _, test := range []struct {
		name             string
		limit, available int64
		notices          int
	}{
		{"enough memory", 0, 2 * normal, 0},
		{"a limit", (normal + frugal) / 2, 0, 1},
		{"little available memory", 0, 1, 1},
	} {
		c := startWith(t, test.limit, test.available)
		c.version = version2
		a := c.proveWith(j, request)
		if len(a.notices) != test.notices || test.notices == 1 && !strings.Contains(a.notices[0], "frugal mode") {
			t.Errorf("%s: the notices are %q", test.name, a.notices)
		}
		if strings.ContainsAny(strings.Join(a.notices, ""), "0123456789") {
			t.Errorf("%s: the crate would repeat a notice that contains sizes: %q", test.name, a.notices)
		}
		if first == nil {
			first = a.payload
		} else if !bytes.Equal(first, a.payload) {
			t.Errorf("%s: the proof differs", test.name)
		}
	}
	c := startWith(t, (normal+frugal)/2, 0)
	if a := c.prove(j); len(a.notices) != 0 {
		t.Errorf("a client of version 1 gets the notices %q", a.notices)
	}
	c = startWith(t, frugal/2, 0)
	if a := c.call(j, j.request(actionProve)); a.last != frameError || class(a.payload[0]) != classTooLarge {
		t.Errorf("below the frugal footprint: frame %d, %.300q", a.last, a.payload)
	}
}
