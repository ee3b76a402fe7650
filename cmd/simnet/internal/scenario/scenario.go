package scenario

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"rpp-node/prover/platform/plaintext"
)

// Scenario is a scenario file.
type Scenario struct {
	Name        string `yaml:"name"`
	Description string `yaml:"description"`
	// DurationSecs has the load go on, beyond the runs, until so many seconds have passed.
	DurationSecs uint64            `yaml:"duration_secs"`
	ArtifactsDir string            `yaml:"artifacts_dir"`
	Env          map[string]string `yaml:"env"` // of device processes; RUST_LOG is the nodes' log level
	Resources    Resources         `yaml:"resources"`

	// A scenario of simnet runs on one cluster; these must be empty.
	Nodes   []any `yaml:"nodes"`
	Wallets []any `yaml:"wallets"`
	P2P     any   `yaml:"p2p"`

	Cluster   Cluster   `yaml:"cluster"`
	Operation Operation `yaml:"operation"`
	Consensus Consensus `yaml:"consensus"`
}

// Resources are what the machine must have.
type Resources struct {
	CPUs     int     `yaml:"cpus"`
	MemoryGB float64 `yaml:"memory_gb"`
}

// Cluster is the one that simnet starts.
type Cluster struct {
	Voters  int `yaml:"voters"`
	Workers int `yaml:"workers"`
	Threads int `yaml:"threads"` // of each worker; 0 divides all cores among them
}

// Operation is what is done to the cluster while it proves.
type Operation struct {
	Kind  string `yaml:"kind"`
	Times int    `yaml:"times"`
}

// Consensus is the load: quorums to prove.
type Consensus struct {
	Runs               int    `yaml:"runs"`
	Validators         int    `yaml:"validators"`
	WitnessCommitments int    `yaml:"witness_commitments"`
	SecurityBits       int    `yaml:"security_bits"`
	UseGPU             bool   `yaml:"use_gpu"`
	Seed               uint64 `yaml:"seed"`
	Tamper             Tamper `yaml:"tamper"`
	SummaryPath        string `yaml:"summary_path"`
	CSVPath            string `yaml:"csv_path"`
}

// Tamper says what is tampered with, in run 0 and each EveryN-th after it.
type Tamper struct {
	VRF         bool `yaml:"vrf"`
	QuorumRoots bool `yaml:"quorum_roots"`
	EveryN      int  `yaml:"every_n"`
}

// At says whether there is tampering in a run.
func (t *Tamper) At(run int) bool { return (t.VRF || t.QuorumRoots) && run%t.EveryN == 0 }

// Attempts is how many attempts of each kind so many runs have.
func (t *Tamper) Attempts(runs int) int {
	if !t.VRF && !t.QuorumRoots {
		return 0
	}
	return (runs + t.EveryN - 1) / t.EveryN
}

// defaults are what a scenario says that says nothing.
func defaults() Scenario {
	return Scenario{
		Cluster:   Cluster{Voters: 3, Workers: 1},
		Operation: Operation{Times: 3},
		Consensus: Consensus{
			Runs: 64, Validators: 64, WitnessCommitments: 192, SecurityBits: 100, Seed: 1,
			Tamper: Tamper{VRF: true, QuorumRoots: true, EveryN: 8},
		},
	}
}

// Bounds of a scenario. The circuit has capacity for this many validators and commitments.
const (
	MinValidators  = 4 // so that one may be absent whoever it is
	MaxValidators  = 128
	MaxCommitments = 256
	MaxRuns        = 1_000_000
	MaxNodes       = 9
	MaxSecurity    = 128 // what parameters can be asked for
	maxSeconds     = uint64(30 * 24 * time.Hour / time.Second)
)

// The operations.
const (
	LeaderRotation    = "leader-rotation"
	WorkerLoss        = "worker-loss"
	Partition         = "partition"
	ValidatorRotation = "validator-rotation"
	RollingRestart    = "rolling-restart"
	Soak              = "soak"
)

// Operations lists them.
func Operations() []string {
	return []string{LeaderRotation, WorkerLoss, Partition, ValidatorRotation, RollingRestart, Soak}
}

func wrong(key, format string, args ...any) error {
	return fmt.Errorf("%s: %s", key, fmt.Sprintf(format, args...))
}

// Check reports what makes no sense, by its key.
func (s *Scenario) Check() error {
	c := &s.Consensus
	for _, n := range []struct {
		key            string
		is, least, top int
	}{
		{"resources.cpus", s.Resources.CPUs, 0, 1 << 16},
		{"cluster.voters", s.Cluster.Voters, 1, MaxNodes},
		{"cluster.workers", s.Cluster.Workers, 1, MaxNodes},
		{"cluster.threads", s.Cluster.Threads, 0, 1024},
		{"operation.times", s.Operation.Times, 1, 1000},
		{"consensus.runs", c.Runs, 1, MaxRuns},
		{"consensus.validators", c.Validators, MinValidators, MaxValidators},
		{"consensus.witness_commitments", c.WitnessCommitments, 0, MaxCommitments},
		{"consensus.security_bits", c.SecurityBits, 0, MaxSecurity},
		{"consensus.tamper.every_n", c.Tamper.EveryN, 1, MaxRuns},
	} {
		if n.is < n.least || n.is > n.top {
			return wrong(n.key, "%d, but it must be from %d to %d", n.is, n.least, n.top)
		}
	}
	switch {
	case s.Slug() == "":
		return wrong("name", "%s, but it must contain letters or digits", plaintext.Quote(s.Name))
	case s.DurationSecs > maxSeconds:
		return wrong("duration_secs", "%d, but it must be at most %d", s.DurationSecs, maxSeconds)
	case !(s.Resources.MemoryGB >= 0 && s.Resources.MemoryGB < 1<<20):
		return wrong("resources.memory_gb", "%g, but it must be 0 or more", s.Resources.MemoryGB)
	case len(s.Nodes) > 0 || len(s.Wallets) > 0:
		return wrong("nodes, wallets", "must be empty: simnet starts its own cluster (see the key cluster), or uses the cluster given by --data")
	case s.P2P != nil:
		return wrong("p2p", "must be null: use the key operation to say what is done to the cluster")
	}
	if err := s.checkOperation(); err != nil {
		return err
	}
	if _, err := s.LogLevel(); err != nil {
		return err
	}
	for _, f := range []struct{ key, path string }{{"consensus.summary_path", c.SummaryPath}, {"consensus.csv_path", c.CSVPath}} {
		if f.path != "" && !filepath.IsLocal(f.path) && !filepath.IsAbs(f.path) {
			return wrong(f.key, "%s is outside the artifacts directory", plaintext.Quote(f.path))
		}
	}
	return nil
}

// checkOperation looks whether the cluster is large enough to go on, whoever is missing.
func (s *Scenario) checkOperation() error {
	switch kind := s.Operation.Kind; {
	case kind == "":
	case !slices.Contains(Operations(), kind):
		return wrong("operation.kind", "%s, but it must be one of: %s", plaintext.Quote(kind), strings.Join(Operations(), ", "))
	case s.Cluster.Voters < 3 && slices.Contains([]string{LeaderRotation, Partition, RollingRestart}, kind):
		return wrong("cluster.voters", "%d, but it must be at least 3 for %s", s.Cluster.Voters, kind)
	case s.Cluster.Workers < 2 && kind == WorkerLoss:
		return wrong("cluster.workers", "%d, but it must be at least 2 for %s", s.Cluster.Workers, kind)
	case s.DurationSecs == 0 && kind == Soak:
		return wrong("duration_secs", "0, but it must give the duration of the %s", kind)
	case s.DurationSecs > 0 && kind != Soak:
		return wrong("duration_secs", "%d, but it must be 0: %s has no fixed duration", s.DurationSecs, kind)
	}
	return nil
}

// levelOff is above every level that is logged at.
const levelOff = slog.Level(100)

// LogLevel is what env.RUST_LOG asks for: its level for everything, whatever it says of single
// targets.
func (s *Scenario) LogLevel() (slog.Level, error) {
	value, ok := s.Env["RUST_LOG"]
	if !ok {
		return slog.LevelInfo, nil
	}
	level := slog.LevelError // that of RUST_LOG for those it does not name
	for _, directive := range strings.Split(value, ",") {
		_, name, targeted := strings.Cut(directive, "=")
		if !targeted {
			name = directive
		}
		l, ok := map[string]slog.Level{
			"off": levelOff, "error": slog.LevelError, "warn": slog.LevelWarn, "info": slog.LevelInfo,
			"debug": slog.LevelDebug, "trace": slog.LevelDebug,
		}[strings.ToLower(strings.TrimSpace(name))]
		switch {
		case !ok && strings.TrimSpace(name) != "":
			return 0, wrong("env.RUST_LOG", "%s, but it must be off, error, warn, info, debug or trace", plaintext.Quote(value))
		case ok && !targeted:
			level = l
		}
	}
	return level, nil
}

// slugRunesMax keeps a slug outside ASCII within the 255 bytes of a file name.
const slugRunesMax = 60

// Slug is the name as part of a path. It keeps letters outside ASCII only if the name has no others.
func (s *Scenario) Slug() string {
	ascii := slug(s.Name, func(r rune) bool { return r <= unicode.MaxASCII })
	if ascii != "" {
		return ascii
	}
	runes := []rune(slug(s.Name, func(rune) bool { return true }))
	return string(runes[:min(len(runes), slugRunesMax)])
}

// slug keeps the allowed letters and digits of a name in lower case, and replaces all other characters by dashes.
func slug(name string, allowed func(rune) bool) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		if allowed(r) && (r == '_' || unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mc)) {
			return unicode.ToLower(r)
		}
		return '-'
	}, name), "-")
}
