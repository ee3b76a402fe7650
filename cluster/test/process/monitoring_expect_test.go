//go:build linux

package process

import (
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// watchTimeout ends the wait for an expectation that does not come true.
	watchTimeout = 3 * time.Minute
	// watchPause lies between two readings of all nodes.
	watchPause = 500 * time.Millisecond
)

// reading is what a node has counted and logged until some moment.
type reading struct {
	series map[string]float64 // by the text of /metrics, such as name{label="value"}
	log    string
}

// read reads a node. A node that has ended has no series.
func (w *watched) read(p *instance) (r reading, err error) {
	log, err := os.ReadFile(p.data + ".log")
	if r.log = string(log); err != nil {
		return r, err
	}
	select {
	case <-p.ended:
		return r, nil
	default:
	}
	page, err := w.metricsOf(p)
	if err != nil {
		return r, err
	}
	r.series = map[string]float64{}
	for line := range strings.Lines(string(page)) {
		if at := strings.LastIndexByte(line, ' '); strings.HasPrefix(line, "rpp_") {
			if r.series[line[:at]], err = strconv.ParseFloat(strings.TrimSpace(line[at:]), 64); err != nil {
				return r, err
			}
		}
	}
	return r, nil
}

// metricsOf asks a voter as an operator, because its status port omits the metrics of tenants.
func (w *watched) metricsOf(p *instance) ([]byte, error) {
	if strings.HasPrefix(p.name, "voter") {
		return w.operator.Page(w.ctx, p.listen.API, "/metrics")
	}
	resp, err := (&http.Client{Timeout: time.Minute}).Get("http://" + p.listen.HTTP + "/metrics")
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	return io.ReadAll(resp.Body)
}

// sum adds the series that a selector such as name{label="value"} matches.
func (r reading) sum(selector string) (total float64, found bool) {
	name, labels, _ := strings.Cut(strings.TrimSuffix(selector, "}"), "{")
	for series, value := range r.series {
		own, _, _ := strings.Cut(series, "{")
		if own == name && !slices.ContainsFunc(strings.Split(labels, ","), func(l string) bool { return !strings.Contains(series, l) }) {
			total, found = total+value, true
		}
	}
	return total, found
}

// readings has a reading of each node.
type readings = map[*instance]reading

func (w *watched) readAll() (readings, error) {
	all := readings{}
	for _, p := range w.nodes() {
		r, err := w.read(p)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.name, err)
		}
		all[p] = r
	}
	return all, nil
}

// mark sets the moment from which growth and log lines count.
func (w *watched) mark() {
	w.t.Helper()
	var err error
	w.marked, err = w.readAll()
	w.must(err)
}

// An expectation says how the readings differ from what a cause should give.
type expectation func(readings) error

// expect waits until all expectations hold at once.
func (w *watched) expect(list ...expectation) {
	w.t.Helper()
	for end := time.Now().Add(watchTimeout); ; time.Sleep(watchPause) {
		now, err := w.readAll()
		for _, e := range list {
			if now != nil {
				err = errors.Join(err, e(now))
			}
		}
		if err == nil {
			return
		}
		if time.Now().After(end) {
			w.t.Fatal(err)
		}
	}
}

var histogramPart = regexp.MustCompile(`(_count|_sum|_bucket)?(\{.*)?$`)

func (w *watched) note(selector string) {
	w.checked[histogramPart.ReplaceAllString(selector, "")] = true
}

// growth is what the series of some nodes have grown by since the mark, together.
func (w *watched) growth(now readings, nodes []*instance, selector string) (total float64) {
	for _, p := range nodes {
		if after, found := now[p].sum(selector); found {
			before, _ := w.marked[p].sum(selector)
			total += after - before
		}
	}
	return total
}

// grows expects an exact count from all nodes together, as a dashboard adds them up.
func (w *watched) grows(selector string, count int) expectation {
	return w.growsOn(w.nodes(), selector, count)
}

func (w *watched) growsOn(nodes []*instance, selector string, count int) expectation {
	w.note(selector)
	return func(now readings) error {
		if got := w.growth(now, nodes, selector); got != float64(count) {
			return fmt.Errorf("%s has grown by %v, want %d", selector, got, count)
		}
		return nil
	}
}

// growsOnEachVoter expects an exact count of a figure that every voter exports for the whole cluster.
func (w *watched) growsOnEachVoter(selector string, count int) expectation {
	return func(now readings) (err error) {
		for _, v := range w.voters {
			err = errors.Join(err, w.growsOn([]*instance{v}, selector, count)(now))
		}
		return err
	}
}

// growsWithLog expects one count for each log line, if timing decides how many of the voters take part.
func (w *watched) growsWithLog(selector string, least, most int, parts ...string) expectation {
	return func(now readings) error {
		lines := w.linesWith(now, parts)
		if lines < least || lines > most {
			return fmt.Errorf("%d log lines have %q, want %d to %d", lines, parts, least, most)
		}
		return w.grows(selector, lines)(now)
	}
}

// is expects an exact value on one node.
func (w *watched) is(p *instance, selector string, value int) expectation {
	return w.within(p, selector, float64(value), float64(value))
}

// within expects a time or a measurement on one node to lie between two bounds.
func (w *watched) within(p *instance, selector string, least, most float64) expectation {
	w.note(selector)
	return func(now readings) error {
		if got, found := now[p].sum(selector); !found || got < least || got > most {
			return fmt.Errorf("%s on %s is %v (exported: %t), want %v to %v", selector, p.name, got, found, least, most)
		}
		return nil
	}
}

// near expects a value on one node to follow a figure that another source gives.
func (w *watched) near(p *instance, selector string, tolerance float64, source func() float64) expectation {
	return func(now readings) error {
		want := source()
		return w.within(p, selector, want-tolerance, want+tolerance)(now)
	}
}

func (w *watched) linesWith(now readings, parts []string) (count int) {
	for p, r := range now {
		var before int
		for former, m := range w.marked { // A restarted node continues its log.
			if former.data == p.data {
				before = len(m.log)
			}
		}
		for line := range strings.Lines(r.log[before:]) {
			if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) }) {
				count++
			}
		}
	}
	return count
}

// logs expects an exact number of new log lines that have all the parts, on all nodes together.
func (w *watched) logs(count int, parts ...string) expectation {
	return w.logsWithin(count, count, parts)
}

// logsAtTimes expects a line that a node repeats while a fault lasts.
func (w *watched) logsAtTimes(parts ...string) expectation {
	return w.logsWithin(1, math.MaxInt, parts)
}

func (w *watched) logsWithin(least, most int, parts []string) expectation {
	w.logLines++
	return func(now readings) error {
		if got := w.linesWith(now, parts); got < least || got > most {
			return fmt.Errorf("%d log lines have %q, want %d to %d", got, parts, least, most)
		}
		return nil
	}
}
