package buildinfo

import (
	"slices"
	"testing"
)

func TestFeatures(t *testing.T) {
	for _, c := range []struct{ tags, features, backends []string }{
		{nil, []string{"backend-plonky3"}, []string{"plonky3"}},
		{[]string{"purego"}, []string{"backend-plonky3"}, []string{"plonky3"}},
		{[]string{"prod", "backend_plonky3"}, []string{"backend-plonky3", "prod"}, []string{"plonky3"}},
		{[]string{"prod"}, []string{"prod"}, nil},
		{[]string{"mock"}, []string{"backend-plonky3", "mock"}, []string{"plonky3"}},
		{[]string{"prod", "mock"}, []string{"prod", "mock"}, nil},
	} {
		f, b := Features(c.tags)
		if !slices.Equal(f, c.features) || !slices.Equal(b, c.backends) {
			t.Errorf("%v: features %v, backends %v", c.tags, f, b)
		}
	}
}

func TestNoBackendNoWork(t *testing.T) {
	for command, needs := range map[string]bool{
		"version": false, "help": false, "man <command>": false, "completion <shell>": false,
		"prove": true, "verify <proof>": true, "start": true, "worker": true, "keys list": true,
	} {
		if NeedsBackend(command) != needs {
			t.Errorf("%s: needs a backend: %t", command, !needs)
		}
	}
}
