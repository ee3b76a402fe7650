package capacity

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/rpp-node/internal/callercost"
	"rpp-node/prover/definition/spec"
)

const noDelays = "The delay that voters and the network add to a proof was not recorded, and is assumed to be zero."

// Simulation holds the forecast for one fleet, together with the times and assumptions on which it depends.
type Simulation struct {
	Seconds float64   `json:"seconds"` // This is the duration of the load.
	Seeds   int       `json:"seeds"`
	Fleet   *Forecast `json:"fleet"`
	Curves  []Curve   `json:"curves"`
	Times   []Time    `json:"times"`
	Model   *Backtest `json:"model"` // It is nil if no recording permits a backtest.
	Notes   []string  `json:"notes"`
	// Assumptions are the notes that a short answer may leave out.
	Assumptions []string `json:"-"`
	Circuit     *Circuit `json:"circuit,omitempty"`
	Losses      *Losses  `json:"losses,omitempty"` // It is nil if the fleet loses no devices.
	// Caller predicts, for each set-up, the costs of a program that submits a job of Circuit. It takes the p95 of the
	// job's class as the cluster's latency.
	Caller []callercost.Figures `json:"caller,omitempty"`
}

// Time is the time that one kind needs for one job, including the feed, and says where that time comes from.
type Time struct {
	Kind    string  `json:"kind"`
	Key     string  `json:"key"`
	Label   string  `json:"label"` // Label names the job for a reader.
	Cells   uint64  `json:"cells"`
	Mean    float64 `json:"mean_ms"`
	P95     float64 `json:"p95_ms"`
	Assumed bool    `json:"assumed"`
	Source  string  `json:"source"`
	Basis   Basis   `json:"basis"`
	// Fixed is the part of an assumed mean that does not grow with the trace. It is 0 if the mean is not divided.
	Fixed float64 `json:"fixed_ms,omitempty"`
}

func (t timing) shown(kind string, s jobKind, names labels) Time {
	return Time{
		Kind: kind, Key: s.key, Label: names.of(s), Cells: s.cells, Mean: 1000 * t.total(), P95: 1000 * (t.feed + t.draw(0.95, 0)),
		Assumed: t.assumed(), Source: t.source, Basis: t.basis, Fixed: 1000 * t.fixed,
	}
}

// Simulate predicts how the question's fleet handles its load.
func Simulate(ctx context.Context, q Question) (*Simulation, error) {
	s, err := newStudy(ctx, q)
	if err != nil {
		return nil, err
	}
	counts := s.counts(func(k *Kind) int { return k.Count })
	if n := total(counts); n == 0 || n > devicesMax {
		return nil, refuse("the counts of all kinds in the fleet add up to %d, but the total must be from 1 to %d", n, devicesMax)
	}
	return s.simulation(counts, all), ctx.Err()
}

// simulation returns the forecast for a fleet, with one curve for each kind. The curves show the p95 of the given
// class.
func (s *study) simulation(counts []int, class int) *Simulation {
	out := &Simulation{Seconds: s.demand.span.Seconds(), Seeds: s.Seeds, Fleet: s.forecast(counts), Notes: gaps(s.Load), Circuit: s.Circuit}
	out.Losses = s.losses(counts)
	out.Assumptions = s.assumptions(s.demand.jobKinds)
	out.Notes = append(out.Notes, out.Assumptions...)
	note := func(format string, args ...any) { out.Notes = append(out.Notes, fmt.Sprintf(format, args...)) }
	if s.omitted > 0 {
		note("The simulation omits jobs that the cluster has never proved, and that would take more than two weeks, "+
			"have no known time, or come in too many sizes: %d.", s.omitted)
	}
	for i, k := range s.Fleet.Kinds {
		out.Curves = append(out.Curves, s.curve(counts, i, class))
		m := s.models[i]
		for n, t := range m.times {
			out.Times = append(out.Times, t.shown(k.Name, s.demand.jobKinds[n], s.labels))
		}
		if m.sharesCores {
			note("%s was measured on devices that share cores, but the simulation gives each device its own cores.", k.Name)
		}
		if text := s.memoryNote(k.Name, m); text != "" {
			note("%s", text)
		}
	}
	out.Notes = append(out.Notes, s.linkNotes()...)
	out.Notes = append(out.Notes, s.feedNotes(s.demand.jobKinds)...)
	if s.Circuit != nil {
		out.Notes = append(out.Notes, s.Circuit.note())
		out.Caller = s.caller(counts, out.Fleet)
	}
	out.Model = backtest(s.ctx, s.Rates, s.measured, s.Chance)
	return out
}

// caller predicts the costs of a caller of the circuit, with a machine like the fleet's most numerous kind. A first
// proof is assumed to build its key on as few devices as hold the job.
func (s *study) caller(counts []int, f *Forecast) []callercost.Figures {
	job, m := s.Circuit.Job(), s.models[slices.Index(counts, slices.Max(counts))]
	number := slices.Index(s.demand.jobKinds, jobKindOf(job))
	class := slices.IndexFunc(f.Classes, func(c Class) bool { return c.Class == job.Class })
	if number < 0 || class < 0 { // The rate is so low that no job has arrived.
		return nil
	}
	devices := max(m.need(s.limits(), schedulerJob(job)).Devices, 1)
	return s.Circuit.callerOf(m, m.times[number], devices, f.Classes[class].P95.Value)
}

// memoryNote says what the largest job needs, if it fits no single device of a kind.
func (s *study) memoryNote(kind string, m *model) string {
	if len(s.demand.arrivals) == 0 {
		return ""
	}
	largest := slices.MaxFunc(s.demand.arrivals, func(a, b arrival) int { return cmp.Compare(a.job.MemoryBytes, b.job.MemoryBytes) })
	job := largest.job
	switch n := m.need(s.limits(), job); {
	case n.Obstacles != 0:
		return fmt.Sprintf("Some jobs need more memory than %s has. No number of them proves the largest job: %s.", kind, n.Reason)
	case n.Devices > 1:
		return fmt.Sprintf("Some jobs need more memory than %s has. The largest job needs a group of %d devices.", kind, n.Devices)
	case n.Slowed:
		return fmt.Sprintf("Some jobs need more memory than %s has. One device proves the largest job only in frugal mode.", kind)
	}
	return ""
}

// linkNotes says when a stated speed is more than one connection may reach.
func (s *study) linkNotes() (notes []string) {
	between := 8 * s.statedLimits().SplitBytes
	if between > connectionBitsMax {
		notes = append(notes, fmt.Sprintf("One core encrypts a transfer between workers, so it is assumed to reach only %.0f Gbit/s.", connectionBitsMax/1e9))
	}
	onlyStored := s.Circuit != nil && !s.Circuit.Attached
	if between > cloudConnectionBits || s.Link > cloudConnectionBits && !onlyStored {
		notes = append(notes, fmt.Sprintf("Each transfer uses one connection, which a cloud may limit to %.0f Gbit/s. "+
			"State the measured speed of one connection, not that of the network card.", cloudConnectionBits/1e9))
	}
	return notes
}

// gaps returns notes about the jobs that are missing from a recording.
func gaps(r *load.Recording) []string {
	notes, shed := []string{}, 0
	if len(r.Missing) > 0 {
		notes = append(notes, "The recording could not be read from "+strings.Join(r.Missing, ", ")+": jobs that ended while one of these voters was the leader are missing.")
	}
	for _, s := range r.Shed {
		shed += int(s.Count)
	}
	if shed > 0 {
		notes = append(notes, fmt.Sprintf("The figures exclude submissions that a full queue refused before their contents were known: %d.", shed))
	}
	return notes
}

// keysListed is the largest number of keys that one note lists.
const keysListed = 4

// The ways to measure a job whose time is extrapolated.
const (
	adviceOwn = "To measure your circuit, run 'rpp-node capacity measure NAME -o rates.jsonl' on such a device, " +
		"with traces of the planned heights, and pass that file to --rates."
	adviceOtherSize = "The recorded proofs have other heights or belong to other circuits. Plan for the heights that were proved, " +
		"or write traces of the planned heights and measure them with 'rpp-node capacity measure NAME -o rates.jsonl'."
	adviceSplit = "The recorded proofs of this job do not show the time of one device, for example because a worker joined or left. " +
		"Prove another statement with 'rpp-node submit --max-workers 1', or measure it with 'rpp-node capacity measure NAME -o rates.jsonl'."
	adviceBuiltIn   = "Use a recording that has such proofs, or run 'rpp-node capacity measure FAMILY/VARIANT -o rates.jsonl' on such a device."
	adviceRecording = "Only a cluster measures such jobs: prove some there, and pass --rates live."
)

// advice says how to get a measurement of a job. It names 'capacity measure' only if that command can prove the job.
func (m *measured) advice(job jobKind) string {
	if job.parts()[0] != spec.Registered {
		if strings.HasSuffix(job.key, calibrationSuffix) {
			return adviceBuiltIn
		}
		return adviceRecording
	}
	if m.untimed[job] {
		return adviceSplit
	}
	for _, d := range m.devices {
		for proved := range d.proofs {
			if proved.key == job.key && proved != job {
				return adviceOtherSize
			}
		}
	}
	return adviceOwn
}

// assumptions lists the times that the answer needs, but that nobody has measured.
func (s *study) assumptions(jobKinds []jobKind) []string {
	notes := s.caveats(jobKinds)
	if len(s.measured.delays) == 0 {
		notes = append(notes, noDelays)
	}
	return notes
}

// caveats says which times of the kinds were not measured, or were measured too seldom. Kinds with the
// same caveat share a note.
func (s *study) caveats(jobKinds []jobKind) (notes []string) {
	type caveat struct{ before, after string }
	var order []caveat
	kinds := map[caveat][]string{}
	for i, k := range s.Fleet.Kinds {
		add := func(applies func(timing, jobKind) bool, format string) {
			var keys []string
			for n, t := range s.models[i].times {
				if name := s.labels.of(jobKinds[n]); applies(t, jobKinds[n]) && !slices.Contains(keys, name) {
					keys = append(keys, name)
				}
			}
			if len(keys) == 0 {
				return
			}
			before, after, _ := strings.Cut(format, "KINDS")
			c := caveat{strings.Replace(before, "KEYS", listed(keys), 1), after}
			if kinds[c] == nil {
				order = append(order, c)
			}
			kinds[c] = append(kinds[c], k.Name)
		}
		for _, advice := range []string{adviceOwn, adviceOtherSize, adviceSplit, adviceBuiltIn, adviceRecording} {
			add(func(t timing, job jobKind) bool { return t.basis == Extrapolated && s.measured.advice(job) == advice },
				"There is no measurement of KEYS on KINDS. The time is extrapolated from other jobs, and may be wrong by a factor of two or more. "+advice)
		}
		add(func(t timing, _ jobKind) bool { return t.basis == Interpolated },
			"There is no measurement of KEYS on KINDS. The time is interpolated between a smaller and a larger job.")
		add(func(t timing, _ jobKind) bool { return t.basis == OtherDevice },
			"There is no measurement of KEYS on KINDS. The time comes from another device's proofs.")
	}
	for _, c := range order {
		notes = append(notes, c.before+strings.Join(kinds[c], ", ")+c.after)
	}
	return append(notes, s.narrowIntervals()...)
}

// narrowIntervals returns one note about all times whose variation is not known, or nothing if there is no such time.
func (s *study) narrowIntervals() []string {
	var causes []string
	add := func(applies func(timing) bool, before, after string) {
		var kinds []string
		for i, k := range s.Fleet.Kinds {
			if slices.ContainsFunc(s.models[i].times, applies) {
				kinds = append(kinds, k.Name)
			}
		}
		if kinds != nil {
			causes = append(causes, before+strings.Join(kinds, ", ")+after)
		}
	}
	add(func(t timing) bool { return t.proofs > 0 && t.proofs < enough },
		"A proving time of ", fmt.Sprintf(" was measured on fewer than %d proofs.", enough))
	add(func(t timing) bool { return t.proofs == 0 },
		"A proving time of ", " was manually entered, calibrated or estimated, so only its grinding varies in the simulation.")
	if causes == nil {
		return nil
	}
	return []string{"Real times vary more than the simulated times, so the real p95 may be higher. " + strings.Join(causes, " ")}
}

func listed(keys []string) string {
	if len(keys) > keysListed {
		return fmt.Sprintf("%s and %d more", strings.Join(keys[:keysListed], ", "), len(keys)-keysListed)
	}
	return strings.Join(keys, ", ")
}
