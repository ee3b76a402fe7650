package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"rpp-node/prover/platform/testenv/paired"
)

// logFolder has the output of each measurement's commands.
const logFolder = "logs/measure"

// A runner runs the selected measurements one after another.
type runner struct {
	options
	session  session // the parent of all sessions
	selected []measurement
	page     page
	machine  string
	isBusy   func() bool
	stderr   io.Writer
	text     io.Writer // for the results
}

// planOf fixes the bounds and the looks of a measurement. All comparisons with the base share one risk, and every
// other measurement has its own, because it can afford only a few pairs. On a busy machine, only a ratio can contradict the manual.
func (r *runner) planOf(m measurement, busy bool) (samplingPlan, error) {
	bounds := map[string][]bound{}
	for _, f := range m.Figures {
		if m.ofBase && f.Worse != neither {
			bounds[f.Name] = append(bounds[f.Name], bound{Source: ofRelease, Value: 1 + releaseTolerance})
		}
		if f.Aim != 0 {
			bounds[f.Name] = append(bounds[f.Name], bound{Source: ofAim, Value: f.Aim})
		}
		if f.Limit != 0 {
			bounds[f.Name] = append(bounds[f.Name], bound{Source: ofRunbook, Value: f.Limit})
		}
		published, comparable, err := r.page.bound(f, r.machine)
		if err != nil {
			return samplingPlan{}, err
		}
		if comparable && !r.Write && (!busy || f.holdsAnywhere()) {
			bounds[f.Name] = append(bounds[f.Name], published)
		}
	}
	groupSize := len(bounds)
	for _, other := range r.selected {
		if m.ofBase && other.ofBase && other.Name != m.Name {
			groupSize += len(other.Figures)
		}
	}
	p := newSamplingPlan(m.Figures, bounds, looksOf(m, r.Pairs, r.MaxPairs), groupSize)
	p.lastIfWorse = m.ofBase && r.MaxPairs == 0
	return p, nil
}

// runAll calls finished with the result of each measurement. A failure hides no later measurement.
func (r *runner) runAll(finished func(result)) {
	r.session.subject = r.program("subject", r.Subject)
	r.session.base = r.program("base", r.Base)
	r.session.subjectName, r.session.baseName = r.Subject, r.Base
	for i, m := range r.selected {
		start := time.Now()
		res := result{Name: m.Name, About: m.About, Verdict: met, Figures: []finding{}}
		err := r.measure(m, fmt.Sprintf("[%d/%d] %s", i+1, len(r.selected), m.Name), &res)
		res.Seconds = time.Since(start).Seconds()
		if err != nil && r.session.ctx.Err() != nil {
			err = errInterrupted
		}
		if err != nil {
			res.Error = err.Error()
		}
		switch {
		case has(res.Figures, missed):
			res.Verdict = missed
		case errors.Is(err, errCannotRun), errors.Is(err, errInterrupted):
			res.Verdict = notRun
		case err != nil:
			res.Verdict = failed
		case has(res.Figures, undecided):
			res.Verdict = undecided
		case len(unjudged(res.Figures)) > 0:
			res.Verdict = notJudged
		}
		finished(res)
	}
}

var errInterrupted = errors.New("the run was interrupted")

// measure puts the findings and the path of the log into the result.
func (r *runner) measure(m measurement, title string, res *result) error {
	if r.session.ctx.Err() != nil {
		return errInterrupted
	}
	if unmet := m.unmetNeeds(); len(unmet) > 0 {
		return fmt.Errorf("%w: it needs %s", errCannotRun, strings.Join(unmet, " and "))
	}
	res.Busy = r.isBusy()
	p, err := r.planOf(m, res.Busy)
	if err != nil {
		return err
	}
	log, err := r.createLog(m.Name)
	if err != nil {
		return err
	}
	defer log.Close()
	res.Log = filepath.Join(logFolder, filepath.Base(log.Name()))

	files := filepath.Join(r.session.root, logFolder, m.Name)
	if err := os.RemoveAll(files); err != nil {
		return err
	}

	shown := startProgress(r.stderr, title)
	defer shown.end()
	say := func(text string) {
		fmt.Fprintln(log, text)
		shown.print(r.text, m.Name+": "+text)
	}
	findings, err := p.collect(func(done, count int) (samples []paired.Sample, err error) {
		s := r.session
		s.log, s.files, s.say = log, files, say
		s.record = func(run splitRun) {
			res.Runs = append(res.Runs, run)
			say(run.String())
		}
		s.progress = func(pair int) { shown.set(fmt.Sprintf("%s: sample %d of %d", title, pair+1, done+count)) }
		shown.set(fmt.Sprintf("%s: building and taking samples %d to %d", title, done+1, done+count))
		err = s.within(func(s *session) (err error) {
			if m.isTest() {
				samples, err = s.sampleTest(m, done, count)
			} else {
				samples, err = m.sample(s, done, count)
			}
			return err
		})
		return samples, err
	})
	res.Figures = append(res.Figures, findings...)
	return err
}

func (r *runner) createLog(name string) (*os.File, error) {
	folder := filepath.Join(r.session.root, logFolder)
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	return os.Create(filepath.Join(folder, name+".log"))
}

// program returns a function that installs a program at its first call.
func (r *runner) program(role, name string) func() (string, error) {
	target := filepath.Join(r.session.dir, role[:1], "rpp-node") // Both paths have the same length, and so do the arguments.
	return sync.OnceValues(func() (string, error) {
		log, err := r.createLog("build-" + role)
		if err != nil {
			return "", err
		}
		defer log.Close()
		s := r.session
		s.log = log
		if err := s.within(func(s *session) error { return s.install(name, target) }); err != nil {
			return "", fmt.Errorf("the %s: %w", role, err)
		}
		return target, nil
	})
}
