package settings

import (
	"bytes"
	"flag"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/identity"
	"rpp-node/prover/testenv"
)

var update = flag.Bool("update", false, "write the golden files")

const (
	minute = uint64(time.Minute)
	hour   = uint64(time.Hour)
	// silent stands for a voter that has not reported.
	silent = ^uint64(0)
)

func TestDecide(t *testing.T) {
	for _, c := range []struct {
		name, key string
		present   uint64
		voters    []uint64
		edited    bool
		want      uint64
	}{
		{"one longer retention applies", KeepProofs, hour, []uint64{hour, 3 * hour, 2 * hour}, false, 3 * hour},
		{"the leader's shorter retention does not", KeepProofs, hour, []uint64{minute, hour, hour}, true, hour},
		{"differing shorter retentions do not", KeepProofs, 3 * hour, []uint64{hour, 2 * hour, 2 * hour}, true, 3 * hour},
		{"a silent voter holds a shorter retention back", KeepProofs, hour, []uint64{minute, minute, silent}, true, hour},
		{"a silent voter does not hold a longer retention back", KeepProofs, hour, []uint64{2 * hour, silent, silent}, false, 2 * hour},
		{"agreement without an edit deletes nothing", KeepProofs, hour, []uint64{minute, minute, minute}, false, hour},
		{"agreement after an edit applies", KeepProofs, hour, []uint64{minute, minute, minute}, true, minute},
		{"more frequent checks apply", "limits.gpu_repeat_every", 1000, []uint64{0, 10, 1000}, false, 10},
		{"any check is safer than none", "limits.gpu_repeat_every", 0, []uint64{0, 1000}, false, 1000},
		{"a default does not end scaling from zero", "limits.wait_for_worker", hour, []uint64{0, hour}, false, hour},
		{"one voter does not make accepted jobs fail", "limits.wait_for_worker", 0, []uint64{minute, 0}, true, 0},
		{"a growing time limit replaces a short limit", "devices.circuit_time_limit", minute, []uint64{minute, 0}, false, 0},
		{"a growing time limit does not replace a long limit", "devices.circuit_time_limit", 9 * hour, []uint64{0, 9 * hour}, false, 9 * hour},
		{"a long limit does not replace a growing limit", "devices.circuit_time_limit", 0, []uint64{9 * hour, 0}, true, 0},
		{"a tuning value waits for all voters", "limits.split_cells", 5, []uint64{1, 9, 5}, true, 5},
		{"an unlimited quota applies", Quota, 1 << 30, []uint64{1 << 30, 0, 2 << 30}, false, 0},
		{"the leader's small quota does not", Quota, 0, []uint64{1 << 30, 0}, true, 0},
		{"no file changes the chain", ChainID, 1, []uint64{2, 2}, true, 1},
		{"no file changes the floor", SecurityFloor, math.Float64bits(90), []uint64{math.Float64bits(100)}, true, math.Float64bits(90)},
	} {
		present := Of(config.Default())
		present[c.key] = c.present
		var proposals []Proposal
		for _, value := range c.voters {
			p := Proposal{}
			if value != silent {
				p.Values = maps.Clone(present)
				p.Values[c.key] = value
			}
			proposals = append(proposals, p)
		}
		if c.edited {
			proposals[0].Edited = []string{c.key}
		}
		want := maps.Clone(present)
		want[c.key] = c.want
		if got := Decide(Applied{Values: present}, proposals); !maps.Equal(got, want) {
			t.Errorf("%s: got %d, want %d", c.name, got[c.key], c.want)
		} else if again := Decide(Applied{Values: got}, proposals); !maps.Equal(again, got) {
			t.Errorf("%s: the decision is not stable", c.name)
		}
		if got := Decide(Applied{Values: present, Overridden: []string{c.key}}, proposals); !maps.Equal(got, present) {
			t.Errorf("%s: the files change an overridden value to %d", c.name, got[c.key])
		}
	}
}

func TestFilesDoNotConflictWithAnOverride(t *testing.T) {
	present, edited := Of(config.Default()), Of(config.Default())
	present[heartbeat], edited[lease] = uint64(3*time.Second), uint64(6*time.Second)
	proposals := []Proposal{{Values: edited, Edited: []string{lease}}}
	if got := Decide(Applied{Values: present, Overridden: []string{heartbeat}}, proposals); !maps.Equal(got, present) {
		t.Errorf("the lease is %v with a heartbeat of 3s", time.Duration(got[lease]))
	}
}

func TestValueAfterAReset(t *testing.T) {
	for _, c := range []struct {
		key   string
		files []uint64
		want  uint64
	}{
		{KeepProofs, []uint64{hour, 3 * hour, 2 * hour}, 3 * hour},
		{"limits.split_cells", []uint64{5, 5}, 5},
		{"limits.split_cells", []uint64{5, 9}, 1 << 23},
	} {
		proposals := []Proposal{{}} // a silent voter
		for _, value := range c.files {
			proposals = append(proposals, Proposal{Values: Values{c.key: value}})
		}
		if got := Named(c.key).AfterReset(proposals); got != c.want {
			t.Errorf("%s: the files %v give %d, want %d", c.key, c.files, got, c.want)
		}
	}
}

// A new key is a cluster setting, unless it is listed here because it decides only for its own node.
func TestEveryKeyIsDecided(t *testing.T) {
	own := []string{
		"node.", "listen.", "log.", "health.", "cluster.gossip_cidrs", "limits.request_bytes", "advanced.raft_election_timeout",
		"devices.count", "devices.threads", "devices.memory", "devices.use_gpu_acceleration", "devices.gpus", "devices.gpu_slots",
		"store.min_free", "store.ballast", "store.cache", "store.key_cache", "store.keep_audit",
	}
	for key := range fieldPaths {
		if isOwn := slices.ContainsFunc(own, func(prefix string) bool { return strings.HasPrefix(key, prefix) }); isOwn == (Named(key) != nil) {
			t.Errorf("%s must be either a cluster setting or a node's own", key)
		}
	}
}

func TestInheritedFileHasEveryValue(t *testing.T) {
	want := Of(config.Default())
	for _, s := range All {
		switch {
		case s.Elsewhere != "":
		case s.hasUnit():
			want[s.Key] += uint64(time.Second)
		default:
			want[s.Key]--
		}
	}
	c, err := config.Read(bytes.NewReader(want.TOML()))
	if err != nil || !maps.Equal(Of(c), want) || !maps.Equal(want.Valid(), want) {
		t.Errorf("the file gives %v, want %v: %v", Of(c), want, err)
	}
}

func TestInvalidValuesAreDropped(t *testing.T) {
	v := Values{"limits.split_max": 99, "advanced.lease": 2 * hour, "advanced.heartbeat": 1, KeepProofs: 1 << 63, "a.later_key": 1, tenantJobs: 7}
	if got := v.Valid(); !maps.Equal(got, Values{tenantJobs: 7}) {
		t.Errorf("the valid values are %v", got)
	}
}

func TestRecordKeepsAnEditUntilItApplies(t *testing.T) {
	c, defaults := config.Default(), Of(config.Default())
	c.Store.KeepProofs, c.Limits.TenantJobs, c.Cluster.ChainID = config.Duration(time.Hour), 5, 7
	wantEdited := func(r Record, keys ...string) {
		t.Helper()
		if !slices.Equal(r.Edited, keys) {
			t.Errorf("the edited keys are %v, want %v", r.Edited, keys)
		}
	}
	joined := FirstRecord(Of(c))
	wantEdited(joined.Restarted(Of(c), config.OwnFile), tenantJobs)
	wantEdited(joined.Settled(defaults), tenantJobs)
	wantEdited(joined.Settled(Values{}), tenantJobs)
	wantEdited(joined.Settled(Of(c)))
	wantEdited(joined.Settled(Of(c)).Restarted(defaults, config.OwnFile).Restarted(defaults, config.OwnFile), tenantJobs)
}

func TestStartWithoutTheUsualFileIsNoEdit(t *testing.T) {
	c, defaults := config.Default(), Of(config.Default())
	c.Store.KeepProofs, c.Limits.TenantJobs = config.Duration(time.Hour), 5
	named := Record{}.Restarted(Of(c), config.NamedFile)
	for _, source := range []config.Source{config.NoFile, config.OwnFile} {
		if r := named.Restarted(defaults, source).Restarted(defaults, source); !maps.Equal(r.Configured, Of(c)) || len(r.Edited) > 0 {
			t.Errorf("two starts from source %d give %+v", source, r)
		}
	}
	moved := named.Restarted(Of(c), config.OwnFile)
	for name, r := range map[string]Record{"named": named.Restarted(defaults, config.NamedFile), "moved": moved.Restarted(defaults, config.OwnFile)} {
		if !maps.Equal(r.Configured, defaults) || !slices.Equal(r.Edited, []string{tenantJobs}) {
			t.Errorf("an edit of the %s file gives %+v", name, r)
		}
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func writeFile(t *testing.T, path string, b []byte) {
	t.Helper()
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestRecordFile(t *testing.T) {
	dir, released := datadir.Dir(t.TempDir()), readFile(t, "testdata/settings.v1.json")
	writeFile(t, dir.SettingsFile(), released)
	r, err := LoadRecord(identity.OS, dir)
	if err != nil || r.Configured[tenantJobs] != 5 || !slices.Equal(r.Edited, []string{tenantJobs}) {
		t.Fatalf("read %+v: %v", r, err)
	}
	r.NamedFile = true
	if err := r.Save(identity.OS, dir); err != nil {
		t.Fatal(err)
	}
	// Release 0.7.0 ignores the new field, and must find the digest that it expects.
	if got := readFile(t, dir.SettingsFile()); !bytes.Equal(bytes.Replace(got, []byte("  \"named_file\": true,\n"), nil, 1), released) {
		t.Errorf("the encoding has changed:\n%s", got)
	}
	writeFile(t, dir.SettingsFile(), bytes.Replace(released, []byte("2592"), []byte("2593"), 1))
	if damaged, err := LoadRecord(identity.OS, dir); err == nil || len(damaged.Restarted(Of(config.Default()), config.OwnFile).Edited) > 0 {
		t.Errorf("a damaged value counts as an edit: %v", err)
	}
}

func TestAppliedFile(t *testing.T) {
	dir := datadir.Dir(t.TempDir())
	want := Applied{Values: Values{KeepProofs: hour, tenantJobs: 5}, Overridden: []string{KeepProofs}}
	if err := want.Save(identity.OS, dir); err != nil {
		t.Fatal(err)
	}
	file := readFile(t, dir.AppliedFile())
	testenv.Golden(t, "testdata/applied.v1.json", file, *update)
	if got, err := LoadApplied(identity.OS, dir); err != nil || !got.Equal(want) {
		t.Errorf("read %+v, want %+v: %v", got, want, err)
	}
	writeFile(t, dir.AppliedFile(), bytes.Replace(file, []byte("3600"), []byte("3601"), 1))
	if _, err := LoadApplied(identity.OS, dir); err == nil {
		t.Error("a damaged file is accepted")
	}
}
