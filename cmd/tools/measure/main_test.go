package main

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/platform/testenv/paired"
)

// A checkout is a git repository with a small page of benchmarks.
type checkout struct {
	t    *testing.T
	root string
	busy bool
}

func newCheckout(t *testing.T) checkout {
	c := checkout{t: t, root: t.TempDir()}
	c.git("init")
	c.write(manualPage, string(samplePage))
	c.write(".gitignore", "logs/\n")
	c.commit()
	return c
}

func (c checkout) git(args ...string) string {
	c.t.Helper()
	cmd := exec.Command("git", append([]string{"-C", c.root, "-c", "user.name=Test", "-c", "user.email=test@example.com"}, args...)...)
	cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
	out, err := line(cmd)
	if err != nil {
		c.t.Fatal(err)
	}
	return out
}

func (c checkout) commit() string {
	c.git("add", "--all")
	c.git("commit", "--message", "change")
	return c.git("rev-parse", "--short=8", "HEAD")
}

func (c checkout) write(name, text string) {
	c.t.Helper()
	path := filepath.Join(c.root, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		c.t.Fatal(err)
	}
}

// measure runs the tool, and returns its exit code and the verdict of each measurement.
func (c checkout) measure(o options, all ...measurement) (int, map[string]verdict) {
	c.t.Helper()
	var stdout, stderr strings.Builder
	o.JSON = true
	code, err := run(c.t.Context(), o, c.root, all, func() bool { return c.busy }, &stdout, &stderr)
	c.t.Log(stderr.String(), err)
	var rep report
	if err := json.NewDecoder(strings.NewReader(stdout.String())).Decode(&rep); err != nil && !errors.Is(err, io.EOF) {
		c.t.Fatal(err)
	}
	verdicts := map[string]verdict{}
	for _, m := range rep.Measurements {
		verdicts[m.Name] = m.Verdict
	}
	return code, verdicts
}

// constant returns a measurement whose samples all have one value.
func constant(name string, value float64, f figure) measurement {
	f.Name = "x"
	return measurement{Name: name, Default: true, Figures: []figure{f}, sample: func(_ *session, _, count int) ([]paired.Sample, error) {
		return slices.Repeat([]paired.Sample{{Name: "x", Value: value}}, count), nil
	}}
}

func TestEachKindOfMissBlocksAndHidesNothing(t *testing.T) {
	c := newCheckout(t)
	good := constant("good", 0.55, figure{Cell: at("A | 1", "ratio"), Limit: 1})
	slower := constant("other", 1.06, figure{})
	slower.ofBase = true
	broken, fatal, needy := constant("other", 1, figure{}), constant("other", 1, figure{}), constant("other", 1, figure{})
	broken.sample = func(s *session, _, _ int) ([]paired.Sample, error) { return nil, s.run("false") }
	fatal.sample = func(s *session, _, _ int) ([]paired.Sample, error) {
		s.tb.Fatal("a helper of tests has failed")
		return nil, nil
	}
	needy.Needs = []string{"a-program-that-does-not-exist"}
	for i, want := range []struct {
		first   measurement
		code    int
		verdict verdict
	}{
		{constant("other", 100, figure{}), 0, notJudged},
		{constant("other", 100, figure{Worse: neither}), 0, notJudged},
		{constant("other", 100, figure{Cell: at("A | 1", "ratio"), OfMachine: true, Aim: 100}), 0, met},
		{constant("other", 100, figure{Cell: at("A | 1", "ratio"), OfMachine: true}), 0, notJudged},
		{slower, exitMissed, missed},
		{constant("other", 0.6, figure{Cell: at("A | 1", "ratio")}), exitMissed, missed},
		{constant("other", 5.6, figure{Limit: 5.5}), exitMissed, missed},
		{constant("other", 0.6, figure{Aim: 0.5}), exitMissed, missed},
		{broken, exitIncomplete, failed},
		{fatal, exitIncomplete, failed},
		{needy, exitIncomplete, notRun},
	} {
		code, verdicts := c.measure(options{Base: "HEAD"}, want.first, good)
		if code != want.code || !maps.Equal(verdicts, map[string]verdict{"other": want.verdict, "good": met}) {
			t.Errorf("case %d: got the exit code %d and %v", i, code, verdicts)
		}
	}
}

func TestOneJudgedFigureDoesNotStandForAnother(t *testing.T) {
	judged := finding{Name: "judged", Checks: []check{{Verdict: met}}}
	names := unjudged([]finding{judged, {Name: "informs", figure: figure{Worse: neither}}, {Name: "latency"}})
	if !slices.Equal(names, []string{"latency"}) {
		t.Errorf("got %q", names)
	}
}

func TestWriteReplacesOnlyWholeTablesOfACommit(t *testing.T) {
	c := newCheckout(t)
	all := []measurement{constant("one", 0.9, figure{Cell: at("A | 1", "ratio")}), constant("two", 0.8, figure{Cell: at("A | 2", "ratio")})}
	published := func() string { return read(t, filepath.Join(c.root, manualPage)) }

	if code, _ := c.measure(options{Write: true, Names: []string{"one"}}, all...); code != exitIncomplete || published() != string(samplePage) {
		t.Fatalf("half a table gives the exit code %d and the page:\n%s", code, published())
	}
	c.write("new.go", "package main\n")
	if code, _ := c.measure(options{Write: true}, all...); code != exitUsage || published() != string(samplePage) {
		t.Fatalf("an uncommitted change gives the exit code %d and the page:\n%s", code, published())
	}
	revision := c.commit()
	if code, _ := c.measure(options{}, all...); code != exitMissed {
		t.Fatalf("the old figures give the exit code %d", code)
	}
	code, _ := c.measure(options{Write: true}, all...)
	if code != 0 || !strings.Contains(published(), "Revision: `"+revision+"`. Machine: `"+thisMachine()+"`") {
		t.Fatalf("writing gives the exit code %d and the page:\n%s", code, published())
	}
	if code, _ := c.measure(options{}, all...); code != 0 {
		t.Fatalf("the new figures give the exit code %d", code)
	}
}

func TestWriteRefusesTooFewSamples(t *testing.T) {
	for _, o := range []options{{Write: true, Pairs: 4}, {Write: true, MaxPairs: 4}} {
		if o.Validate() == nil {
			t.Errorf("%+v is accepted", o)
		}
	}
	c := newCheckout(t)
	m := constant("one", 0.9, figure{Cell: at("A | 1", "ratio")})
	for _, want := range []struct{ pairs, code int }{{4, exitIncomplete}, {5, 0}} {
		m.Pairs = want.pairs
		code, _ := c.measure(options{Write: true}, m)
		written := read(t, filepath.Join(c.root, manualPage)) != string(samplePage)
		if code != want.code || written != (want.code == 0) {
			t.Errorf("%d samples give the exit code %d; the page was written: %t", want.pairs, code, written)
		}
	}
}

func TestBusyMachineExcusesOnlyTimes(t *testing.T) {
	c := newCheckout(t)
	c.write(manualPage, strings.Replace(string(samplePage), "small", thisMachine(), 1))
	all := []measurement{constant("time", 5, figure{Cell: at("A | 1", "time"), Unit: milliseconds}), constant("ratio", 5, figure{Cell: at("A | 1", "ratio")})}
	for busy, want := range map[bool]verdict{false: missed, true: notJudged} {
		c.busy = busy
		if _, verdicts := c.measure(options{}, all...); verdicts["time"] != want || verdicts["ratio"] != missed {
			t.Errorf("busy=%v: got %v", busy, verdicts)
		}
	}
}

func TestSelection(t *testing.T) {
	all := []measurement{
		constant("a-one", 1, figure{}), constant("a-two", 1, figure{Cell: at("A", "ratio")}), {Name: "ab", Default: true}, {Name: "slow"}, {Name: "slow-too"},
	}
	for _, c := range []struct {
		options options
		want    string
	}{
		{options{}, "a-one a-two ab"},
		{options{All: true}, "a-one a-two ab slow slow-too"},
		{options{Names: []string{"slow", "a"}}, "a-one a-two slow"},
		{options{Write: true}, "a-two"},
		{options{Subject: "main"}, "a-one a-two"},
		{options{Subject: "main", Names: []string{"ab"}}, ""},
		{options{Names: []string{"a", "slo"}}, ""},
	} {
		selected, err := c.options.selection(all)
		var names []string
		for _, m := range selected {
			names = append(names, m.Name)
		}
		if strings.Join(names, " ") != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%+v: got %v, %v", c.options, names, err)
		}
	}
}

// withGo adds a Go module, with the project's flags so that the standard library need not be compiled again.
func (c checkout) withGo() {
	testenv.FullOnly(c.t, "it runs the Go compiler")
	c.write("go.mod", "module sample\n\ngo 1.26\n")
	c.write(".ci/env", read(c.t, filepath.Join(repository, ".ci/env")))
}

func TestWorkingTreeIsComparedWithTheCachedRelease(t *testing.T) {
	c := newCheckout(t)
	c.withGo()
	buildCache, err := line(exec.Command("go", "env", "GOCACHE"))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOCACHE", buildCache)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	program := func(cost string) {
		c.write("cmd/rpp-node/main.go", "package main\n\nimport \"os\"\n\nfunc main() { os.Stdout.WriteString(`{\"Cost\": "+cost+"}`) }\n")
	}
	program("100")
	c.write(releasesPage, "# Title\n\n## Releases\n\n- `"+c.commit()+"`\n")
	program("101")
	c.commit()

	m := constant("cost", 0, figure{})
	m.ofBase, m.Pairs = true, 8
	m.sample = func(s *session, done, count int) ([]paired.Sample, error) {
		subject, base, err := s.programs()
		if err != nil {
			return nil, err
		}
		cost := func(program string) side {
			return func() (paired.Times, error) {
				var result struct{ Cost float64 }
				_, err := s.runJSON(&result, program)
				return paired.Times{"x": fromMillis(result.Cost)}, err
			}
		}
		return s.alternate(done, count, func(int) error { return nil }, cost(subject), cost(base))
	}
	if _, verdicts := c.measure(options{}, m); verdicts["cost"] != met {
		t.Errorf("a build that is 1 %% slower gives %v", verdicts)
	}
	program("120")
	if _, verdicts := c.measure(options{}, m); verdicts["cost"] != missed {
		t.Errorf("an uncommitted slowdown gives %v", verdicts)
	}
	if log := read(t, filepath.Join(c.root, logFolder, "build-base.log")); strings.Contains(log, "cmd/rpp-node") {
		t.Errorf("the release was built again:\n%s", log)
	}
	if status := c.git("status", "--porcelain"); status != "M cmd/rpp-node/main.go" {
		t.Errorf("the tool has changed the repository: %s", status)
	}
}

func TestGoTestsDeliverTheirSamples(t *testing.T) {
	c := newCheckout(t)
	c.withGo()
	c.write("sample_test.go", `package sample

import (
	"os"
	"testing"
)

func TestSample(t *testing.T) {
	os.WriteFile(os.Getenv("`+paired.FileVariable+`"), []byte("{\"name\":\"x\",\"value\":"+os.Getenv("`+paired.CountVariable+`")+"}\n"), 0o600)
	switch os.Getenv("END") {
	case "fail":
		t.Fail()
	case "skip":
		t.Skip("no GPU")
	}
}
`)
	var all []measurement
	for name, limit := range map[string]float64{"pass": 3, "miss": 2.5, "fail": 3, "skip": 3} {
		all = append(all, measurement{
			Name: name, Package: ".", Test: "TestSample", Env: []string{"END=" + name}, Pairs: 3, MaxPairs: 3, Figures: []figure{{Name: "x", Limit: limit}},
		})
	}
	_, verdicts := c.measure(options{All: true}, all...)
	if !maps.Equal(verdicts, map[string]verdict{"pass": met, "miss": missed, "fail": failed, "skip": notRun}) {
		t.Errorf("got %v", verdicts)
	}
}
