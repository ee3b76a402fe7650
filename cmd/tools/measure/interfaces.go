package main

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	"rpp-node/prover/platform/testenv/paired"
)

// This file proves the same circuits through every interface, and divides each time by that of Plonky3.

// firstCallPause lets a virtual machine return its free pages to the host. Without it, a first call would get the pages
// of the previous process, which a user's first call does not.
const firstCallPause = 3 * time.Second

const interfaceThreads = "2"

// A roundsTable has the dimensions of the table that internal/gocalls and the Rust program 'interfaces' prove.
type roundsTable struct {
	logRows, width, preprocessed, messages int
	hiding                                 bool
}

func (t roundsTable) name() string { return fmt.Sprintf("%dx%d", t.logRows, t.width) }

// flags ends with the switch, whose form differs between the two programs.
func (t roundsTable) flags(hiding ...string) []string {
	flags := []string{
		"--log-rows", strconv.Itoa(t.logRows), "--width", strconv.Itoa(t.width),
		"--preprocessed", strconv.Itoa(t.preprocessed), "--messages", strconv.Itoa(t.messages),
	}
	if t.hiding {
		flags = append(flags, hiding...)
	}
	return flags
}

var (
	inputSizes = [2]string{"small", "large"}
	calls      = [2]string{"first", "later"}
)

// A feature has an input of each size.
type feature struct {
	name   string
	inputs [len(inputSizes)]roundsTable
}

var features = []feature{
	{"plain", [...]roundsTable{{logRows: 12, width: 164}, {logRows: 10, width: 11920}}},
	{"hiding", [...]roundsTable{{logRows: 8, width: 343, hiding: true}, {logRows: 10, width: 3086, hiding: true}}},
	{"lookups", [...]roundsTable{{logRows: 10, width: 50, preprocessed: 8, messages: 4}, {logRows: 16, width: 50, preprocessed: 16, messages: 4}}},
}

// A route is an interface, or Plonky3. Its function returns the times of the calls.
type route struct {
	name, title string
	time        func(*interfaceRun, roundsTable) (paired.Times, error)
}

// routes begins with the base of the ratios.
var routes = []route{
	{"plonky3", "Plonky3, ms", throughRust("plonky3")},
	{"crate", "crate", throughRust("crate")},
	{"key", "key", throughRust("key")},
	{"go", "Go package", (*interfaceRun).throughGo},
	{"command", "`prove`", (*interfaceRun).throughCommand},
	{"cluster", "`submit`", (*interfaceRun).throughCluster},
}

func sampleName(f feature, size, call string, r route) string {
	return fmt.Sprintf("%s/%s/%s/%s", f.name, size, call, r.name)
}

func interfacesMeasurement() measurement {
	m := measurement{
		Name: "interfaces", About: "first and later proofs through the crate, a key, the Go package, 'prove' and a cluster, beside Plonky3",
		Needs: []string{needLinux, "cargo"}, Pairs: defaultPairs, MaxPairs: defaultPairs, sample: sampleInterfaces,
	}
	for _, f := range features {
		for _, size := range inputSizes {
			for _, call := range calls {
				for i, r := range routes {
					// A small proof is mostly the start of processes and page faults, whose cost differs between machines.
					fig := figure{Name: sampleName(f, size, call, r), About: "time ÷ Plonky3", OfMachine: size == "small"}
					if i == 0 {
						fig.About, fig.Unit, fig.Worse = "time of Plonky3", milliseconds, neither
					}
					fig.Cell = cellOf("interfaces", fmt.Sprintf("%s | %s | %s", f.name, size, call), r.title)
					m.Figures = append(m.Figures, fig)
				}
			}
		}
	}
	return m
}

// An interfaceRun has the programs and the cluster of one round.
type interfaceRun struct {
	*session
	engine, rustProgram, goProgram string
	cluster                        *cluster
}

func sampleInterfaces(s *session, done, count int) ([]paired.Sample, error) {
	run := interfaceRun{goProgram: s.path("gocalls")}
	var err error
	if run.rustProgram, err = line(s.command(s.rustScript(), "build", "--build", "tuned", "--program", "interfaces")); err != nil {
		return nil, err
	}
	if _, err := timed(s.goCommand(s.root, "build", "-buildvcs=false", "-o", run.goProgram, "./cmd/tools/measure/internal/gocalls")); err != nil {
		return nil, err
	}
	round := done
	return s.repeat(done, count, func(engine string) (samples []paired.Sample, err error) {
		err = s.within(func(s *session) (err error) { // Each round needs a cluster that knows no circuit.
			run.session, run.engine = s, engine
			samples, err = run.round(paired.SubjectFirst(round))
			return err
		})
		round++
		return samples, err
	})
}

// round times every input through every route. The routes run in one order or in its reverse.
func (r *interfaceRun) round(reverse bool) (samples []paired.Sample, err error) {
	r.cluster = &cluster{s: r.session, name: "cluster", program: r.engine}
	if err := r.cluster.start("--threads=" + interfaceThreads); err != nil {
		return nil, err
	}
	order := slices.Clone(routes)
	if reverse {
		slices.Reverse(order)
	}
	for _, f := range features {
		for i, input := range f.inputs {
			if err := r.run(r.goProgram, append(input.flags("--hiding"), "--write", input.name())...); err != nil {
				return samples, err
			}
			times := map[string]paired.Times{}
			for _, route := range order {
				time.Sleep(firstCallPause)
				if times[route.name], err = route.time(r, input); err != nil {
					return samples, fmt.Errorf("%s through %s: %w", input.name(), route.name, err)
				}
			}
			samples = append(samples, interfaceSamples(f, inputSizes[i], times)...)
		}
	}
	return samples, nil
}

// interfaceSamples returns the seconds of Plonky3, and the ratios of the other routes.
func interfaceSamples(f feature, size string, times map[string]paired.Times) (samples []paired.Sample) {
	for _, call := range calls {
		base := times[routes[0].name][call].Seconds()
		samples = append(samples, paired.Sample{Name: sampleName(f, size, call, routes[0]), Value: base})
		for _, r := range routes[1:] {
			samples = append(samples, paired.Sample{Name: sampleName(f, size, call, r), Value: times[r.name][call].Seconds() / base})
		}
	}
	return samples
}

func throughRust(name string) func(*interfaceRun, roundsTable) (paired.Times, error) {
	return func(r *interfaceRun, t roundsTable) (paired.Times, error) {
		return r.ownTimes(r.rustProgram, append(t.flags("--hiding", "true"), "--through", name))
	}
}

func (r *interfaceRun) throughGo(t roundsTable) (paired.Times, error) {
	return r.ownTimes(r.goProgram, t.flags("--hiding"))
}

// ownTimes runs a program that times its own calls.
func (r *interfaceRun) ownTimes(program string, args []string) (paired.Times, error) {
	cmd := r.command(program, args...)
	cmd.Env = append(os.Environ(), "RPP_NODE="+r.engine, "RAYON_NUM_THREADS="+interfaceThreads, "GOMAXPROCS="+interfaceThreads)
	out, err := timed(cmd)
	if err != nil {
		return nil, err
	}
	return parseCallTimes(out.stdout)
}

func parseCallTimes(text []byte) (paired.Times, error) {
	var seconds map[string]float64
	if err := json.Unmarshal(text, &seconds); err != nil {
		return nil, err
	}
	times := paired.Times{}
	for _, call := range calls {
		if times[call] = fromMillis(1000 * seconds[call]); times[call] <= 0 {
			return nil, fmt.Errorf("the program reported no time for its %s call", call)
		}
	}
	return times, nil
}

func (r *interfaceRun) throughCommand(t roundsTable) (paired.Times, error) {
	return r.commandTimes(t, "prove", "--threads="+interfaceThreads)
}

func (r *interfaceRun) throughCluster(t roundsTable) (paired.Times, error) {
	return r.commandTimes(t, "submit", "--as", r.cluster.dir(client))
}

// commandTimes runs a command once for each call.
func (r *interfaceRun) commandTimes(t roundsTable, words ...string) (paired.Times, error) {
	times, stem := paired.Times{}, t.name()
	for _, call := range calls {
		files := []string{"--circuit", stem + ".circuit", "--statement", stem + ".statement", "--traces", stem + "-" + call + ".traces"}
		out, err := timed(r.command(r.engine, slices.Concat(words, files, []string{"-o", fmt.Sprintf("%s-%s-%s.proof", stem, words[0], call)})...))
		if err != nil {
			return nil, err
		}
		times[call] = out.wall
	}
	return times, nil
}
