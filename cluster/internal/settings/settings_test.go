package settings

import (
	"bytes"
	"flag"
	"maps"
	"os"
	"reflect"
	"slices"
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
		{"a recovery's chain is recorded", "cluster.chain_id", 1, []uint64{2, silent}, false, 2},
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
		if got := Decide(present, proposals); !maps.Equal(got, want) {
			t.Errorf("%s: got %d, want %d", c.name, got[c.key], c.want)
		} else if again := Decide(got, proposals); !maps.Equal(again, got) {
			t.Errorf("%s: the decision is not stable", c.name)
		}
	}
}

// A new key in these sections is a cluster setting, unless it is listed here as a node's own.
func TestEveryLimitIsDecided(t *testing.T) {
	own := []string{"limits.request_bytes", "advanced.raft_election_timeout"}
	for section, keys := range map[string]reflect.Type{"limits": reflect.TypeFor[config.Limits](), "advanced": reflect.TypeFor[config.Advanced]()} {
		for field := range keys.Fields() {
			key := section + "." + field.Tag.Get("toml")
			if _, shared := Of(config.Default())[key]; shared == slices.Contains(own, key) {
				t.Errorf("%s must be either a cluster setting or a node's own", key)
			}
		}
	}
}

func TestInheritedFileHasEveryValue(t *testing.T) {
	want := Of(config.Default())
	for _, s := range All {
		switch {
		case s.fixed:
		case s.quoted:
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
	c := config.Default()
	c.Store.KeepProofs, c.Limits.TenantJobs = config.Duration(time.Hour), 5
	wantEdited := func(r Record, keys ...string) {
		t.Helper()
		if !slices.Equal(r.Edited, keys) {
			t.Errorf("the edited keys are %v, want %v", r.Edited, keys)
		}
	}
	joined := FirstRecord(Of(c))
	wantEdited(joined.Restarted(Of(c), 7), tenantJobs)
	wantEdited(joined.Settled(Of(config.Default())), tenantJobs)
	wantEdited(joined.Settled(Of(c)))
	reverted := joined.Settled(Of(c)).Restarted(Of(config.Default()), 7).Restarted(Of(config.Default()), 8)
	wantEdited(reverted, KeepProofs, tenantJobs)
	if reverted.RetentionEditedMS != 7 {
		t.Errorf("the retention was edited at %d, want 7", reverted.RetentionEditedMS)
	}
}

func TestRecordFile(t *testing.T) {
	dir, c := datadir.Dir(t.TempDir()), config.Default()
	c.Limits.TenantJobs = 5
	want := FirstRecord(Of(c))
	if err := want.Save(identity.OS, dir); err != nil {
		t.Fatal(err)
	}
	file, err := os.ReadFile(dir.SettingsFile())
	if err != nil {
		t.Fatal(err)
	}
	testenv.Golden(t, "testdata/settings.v1.json", file, *update)
	if got, err := LoadRecord(identity.OS, dir); err != nil || !maps.Equal(got.Configured, want.Configured) || !slices.Equal(got.Edited, want.Edited) {
		t.Errorf("read %+v, want %+v: %v", got, want, err)
	}
	if err := os.WriteFile(dir.SettingsFile(), bytes.Replace(file, []byte("2592"), []byte("2593"), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	if damaged, err := LoadRecord(identity.OS, dir); err == nil || len(damaged.Restarted(Of(c), 1).Edited) > 0 {
		t.Errorf("a damaged value counts as an edit: %v", err)
	}
}
