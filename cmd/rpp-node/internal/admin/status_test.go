package admin

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cmd/rpp-node/internal/output"
)

// A status fits the terminal, and what nodes say of themselves does not steer it.
func TestStatusFitsTheTerminal(t *testing.T) {
	s := &rppv1.StatusResponse{
		Cluster: "production", ChainId: 4711, Health: "degraded", Leader: "voter-1", Term: 12, AppliedIndex: 1234567, CommitIndex: 1234570, Node: "voter-2",
		Reasons:    []string{"worker-1 is degraded: 12.5 GiB of 252.0 GiB are free below data, 25.3 GiB must stay so\x1b]0;title\a"},
		LogVersion: 11, LogVersionReadable: 12,
		Members: []*rppv1.Member{{Name: "voter-1", Role: "voter", Liveness: "alive", RaftState: "leader", Health: "healthy", KeysReady: 5, KeysWanted: 5,
			DiskFreeBytes: 60 << 30, Version: "0.1.0", ApiAddress: "voter-1.example.net:7400",
			Devices: []*rppv1.Device{{Name: "voter-1/0", Kind: "cpu-avx512", Threads: 16, Running: bytes.Repeat([]byte{0x9f}, 32), Rates: map[string]float64{"pruning": 1e7, "state": 2.5e7}}}}},
		Capacity: &rppv1.Capacity{WindowMs: 900_000, ProofsPerHour: 1200, Utilisation: 0.4, MostPerHour: 3000,
			Workers: []*rppv1.WorkerCapacity{{Name: "voter-1", MostPerHour: 1500, AnotherPerHour: 3000, SharesCores: true}}},
		Queue: &rppv1.Queue{Waiting: 1234, Running: 8, Assembled: 3, OldestUnprovenMs: 754_321, Released: 123456, Failed: 12, Cancelled: 345, Steals: 6789, StolenShards: 16,
			Classes: []*rppv1.ClassQueue{{Class: "transaction", Waiting: 1234, WaitP50Ms: 1234.5, WaitP95Ms: 23456.7, WaitP99Ms: 345678.9}}},
		Decisions: []*rppv1.Decision{{AtMs: 1_900_000_000_000, Kind: "grant", Job: bytes.Repeat([]byte{0x9f}, 32), Device: "voter-1/0", Reason: "pruning: this device is predicted to finish it first, in 407ms"}},
		Keys:      []*rppv1.KeyCoverage{{Family: "transaction", Variant: "single", Profile: "production", Hash: "poseidon2", Version: 2, Epoch: 1, Bytes: 1 << 20, Fingerprint: make([]byte, 32), Nodes: map[string]string{"voter-1": "ready"}}},
	}
	print := func(columns string) string {
		t.Setenv("COLUMNS", columns)
		var b bytes.Buffer
		if err := printStatus(&b, s, 10); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	for line := range strings.Lines(print("60")) {
		if n := utf8.RuneCountInString(line) - 1; n > 60 {
			t.Errorf("%d columns: %s", n, line)
		}
	}
	wide := print("")
	for _, want := range []string{
		"+3000/h (+100 %) only on another machine",
		"cluster production, chain 4711: degraded; leader voter-1, term 12, applied 1234567 of 1234570; reported by voter-2\n",
		"must stay so?]0;title?\n",
		"queue: 1234 waiting, 8 running, 3 assembled, oldest unproven job 12m34.321s; released 123456, failed 12, cancelled 345; steals 6789, stolen shards 16; refused by this leader 0\n",
	} {
		if !strings.Contains(wide, want) {
			t.Errorf("no %q in\n%s", want, wide)
		}
	}
}

func TestStatusShowsProblemsAndNoStaleFacts(t *testing.T) {
	t.Setenv("COLUMNS", "")
	const since = 1_900_000_000_000
	rates := map[string]float64{"pruning": 3738}
	for _, variant := range strings.Fields("a b c d e f g h") {
		rates["state/"+variant] = 2.5e7
	}
	s := &rppv1.StatusResponse{
		Leader: "a", Frozen: []string{"consensus"}, FrozenSinceMs: map[string]int64{"consensus": since},
		Members: []*rppv1.Member{
			{Name: "gone", Role: "worker", Liveness: "dead", Health: "healthy", Devices: []*rppv1.Device{{Name: "gone/0"}}},
			{Name: "card", Role: "worker", Liveness: "alive", SeenMs: since, Health: "healthy", Devices: []*rppv1.Device{{Name: "card/0", Rates: rates}}},
		},
	}
	health.Assess(s, time.UnixMilli(since+1000))
	var b bytes.Buffer
	if err := printStatus(&b, s, 0); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`consensus is frozen.*\n +since ` + regexp.QuoteMeta(output.Timestamp(since)) + `; .*incident lift`,
		`\ngone +worker +dead +- +- `, `\ngone/0 .* its worker is dead`, `\ncard/0 .* 3.74k to 25M\n`,
	} {
		if !regexp.MustCompile(want).Match(b.Bytes()) {
			t.Errorf("no %s in\n%s", want, &b)
		}
	}
}

// The mark is shown only while the worker runs, because it may accept connections after its next start.
func TestNodeTableMarksOutboundOnlyWorkers(t *testing.T) {
	t.Setenv("COLUMNS", "")
	var b bytes.Buffer
	err := printMembers(&b, []*rppv1.Member{
		{Name: "hidden", Role: "worker", Liveness: "alive", OutboundOnly: true},
		{Name: "open", Role: "worker", Liveness: "alive"},
		{Name: "gone", Role: "worker", Liveness: "dead", OutboundOnly: true},
	}, true)
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`(?m)^hidden +worker +alive, outbound only `).Match(b.Bytes()) || strings.Count(b.String(), "outbound only") != 1 {
		t.Errorf("only the worker hidden must be marked:\n%s", &b)
	}
}
