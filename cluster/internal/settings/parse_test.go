package settings

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
)

func request(key, text string) (uint64, error) {
	s, err := Settable(key)
	if err != nil {
		return 0, err
	}
	value, err := s.Parse(text)
	if err != nil {
		return 0, err
	}
	return value, s.Check(value, Of(config.Default()))
}

func TestValuesAreTypedAsInTheFile(t *testing.T) {
	for typed, want := range map[string]uint64{
		"store.keep_proofs=366d": 366 * day, "store.keep_proofs='1h30m'": 90 * minute, "store.quota=1.5 GiB": 3 << 29, "store.quota=0": 0,
		"limits.tenant_jobs=5_000": 5000, "cluster.security_floor=120": math.Float64bits(120), "cluster.security_floor=-0.0": 0,
	} {
		key, text, _ := strings.Cut(typed, "=")
		if got, err := request(key, text); got != want || err != nil {
			t.Errorf("%s gives %d, want %d: %v", typed, got, want, err)
		}
	}
	for _, s := range All {
		if got, err := s.Parse(s.Text(s.Default())); got != s.Default() || err != nil {
			t.Errorf("the listed default of %s gives %d: %v", s.Key, got, err)
		}
	}
}

func TestRefusalsSayWhatToType(t *testing.T) {
	for typed, want := range map[string]string{
		"store.keep_proof=1d":        "did you mean store.keep_proofs?",
		"keep-proofs=1d":             "did you mean store.keep_proofs?",
		"store.tenant_jobs=1":        "did you mean limits.tenant_jobs?",
		"=1":                         `unknown key ""`,
		"log.level=debug":            "each node has its own value",
		"cluster.chain_id=1":         "init --chain-id",
		"cluster.min_version=2":      "cluster min-version",
		"store.keep_proofs=30":       "has no unit",
		"store.keep_proofs=":         "is not a duration",
		"store.keep_proofs=1s":       "at least 1m",
		"store.keep_proofs=2555d":    "at most 366d",
		"store.quota=1MiB":           "at least 64MiB",
		"limits.split_max=-1":        "-1: want 1 to 16",
		"limits.split_max=1.5":       "is not a number such as 16",
		"limits.queue_jobs=10":       "conflicts with limits.tenant_jobs",
		"advanced.heartbeat=5s":      "conflicts with advanced.lease",
		"advanced.lease=2s":          "three times advanced.heartbeat",
		"cluster.security_floor=nan": "must be 0 to 123",
	} {
		key, text, _ := strings.Cut(typed, "=")
		_, err := request(key, text)
		if !fault.Is(err, fault.CodeField) || !strings.Contains(fault.Of(err).Message+fault.Of(err).Remedy, want) {
			t.Errorf("%s gives %v, want %q", typed, err, want)
		}
	}
}

func TestStoppedNodeNamesTheValuesThatWillNotApply(t *testing.T) {
	c := config.Default()
	known := Applied{Values: Of(c), Overridden: []string{tenantJobs, queueJobs}}
	known.Values[tenantJobs], known.Values[queueJobs], known.Values[ChainID] = 7, 7, 7
	known.Values[KeepProofs] = 8000 * hour
	if got := Unapplied(c, []string{KeepProofs}, known); len(got) > 0 {
		t.Errorf("a file of defaults gives %q", got)
	}
	c.Store.KeepProofs, c.Limits.TenantJobs = config.Duration(time.Hour), 5
	c.Advanced.Lease, c.Cluster.SecurityFloor = config.Duration(2*time.Hour), 120
	got := Unapplied(c, nil, known)
	for i, want := range []string{"set store.keep_proofs 1h0m0s", "the cluster has 7", "at most 1h0m0s", "set cluster.security_floor 120"} {
		if len(got) != 4 || !strings.Contains(got[i], want) {
			t.Fatalf("the warnings are %q, want %q", got, want)
		}
	}
}

func TestStoppedNodeNamesItsOwnLimit(t *testing.T) {
	c := config.Default()
	known := Applied{Values: Of(c)}
	c.Devices.CircuitTimeLimit = config.Duration(time.Second)
	for _, want := range []string{"applies its own limit", "a file does not change it"} {
		if got := Unapplied(c, nil, known); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("the warnings are %q, want %q", got, want)
		}
		known.Overridden = []string{"devices.circuit_time_limit"}
	}
}

func TestManualListsEverySetting(t *testing.T) {
	var keys []string
	for _, s := range All {
		keys = append(keys, fmt.Sprintf("`%s`", s.Key))
	}
	list := "\n" + strings.Join(keys, ", ") + ".\n"
	if !strings.Contains(string(readFile(t, "../../../docs/configuration.md")), list) {
		t.Errorf("docs/configuration.md must have this list:%s", list)
	}
}
