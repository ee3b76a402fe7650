//go:build linux

package process

import (
	"bufio"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"rpp-node/cluster/test/poll"
)

// incident is one that docs/runbook.md resolves: made before its section's commands, and over
// after them.
type incident struct {
	section     string
	begin, over func(*operator) error
}

var incidents = []incident{
	{"Latency spike", evictKeys, fiveBlocksWithoutMisses},
	{"Tamper acceptance", releaseWhatIsNoProof, provesWhatIsOne},
	{"Prover failures", crashDevices, provesAgain},
}

func incidentOf(section string) *incident {
	if i := slices.IndexFunc(incidents, func(in incident) bool { return in.section == section }); i >= 0 {
		return &incidents[i]
	}
	return nil
}

// misses begins the series that count the keys which a node has had to fetch or derive.
const misses = `rpp_runtime_proof_cache_misses_total{cache="node-keys",`

// evictKeys has the worker lose its store of keys, as when somebody freed space on its disk: a proof
// has to wait for its key.
func evictKeys(o *operator) error {
	w := o.machines["w1"]
	w.stop()
	if err := errors.Join(os.RemoveAll(filepath.Join(w.dir, "lib", "rpp", "data")), w.start(o.ctx, w.command)); err != nil {
		return err
	}
	if err := o.submit("spike", 16, true); err != nil {
		return err
	}
	if n, err := o.counter("w1", misses); err != nil || n == 0 {
		return fmt.Errorf("%v keys were not there, %v", n, err)
	}
	// The audit log was in the same store. If the worker had run long enough for its log to be anchored, it reports the loss.
	const accept = "rpp-node audit accept w1"
	health, _ := w.run(o.ctx, "rpp-node validator health --http 127.0.0.1:7402") // fails if the worker is unhealthy
	if strings.Contains(health, accept) {
		poll.Until(o.ctx, o.t, "the loss to be accepted", poll.DefaultLimit, func() error { return o.does(accept+" --reason 'the store was deleted'", nil) })
	}
	return nil
}

// fiveBlocksWithoutMisses proves a block of each size, and no key has to be fetched for any.
func fiveBlocksWithoutMisses(o *operator) error {
	before, err := o.counter("w1", misses)
	if err != nil {
		return err
	}
	for i, size := range []int{16, 128, 512, 128, 16} {
		if err := o.submit(fmt.Sprint("calm-", i), size, true); err != nil {
			return err
		}
	}
	if after, err := o.counter("w1", misses); err != nil || after > before {
		return fmt.Errorf("%v keys were not there in five blocks, %v", after-before, err)
	}
	return nil
}

// releaseWhatIsNoProof puts a faulty release on every node, and has it prove.
func releaseWhatIsNoProof(o *operator) error {
	program, err := faultyProgram(o.t.TempDir(), faults)
	if err != nil {
		return err
	}
	for _, name := range nodes {
		m := o.machines[name]
		m.stop()
		if err := errors.Join(m.install(program), m.start(o.ctx, m.command)); err != nil {
			return err
		}
	}
	return o.submit("false", 16, true)
}

// provesWhatIsOne has a block proved, fetched and verified.
func provesWhatIsOne(o *operator) error {
	if err := o.submit("true", 16, true); err != nil {
		return err
	}
	out, err := o.machines["a"].run(o.ctx, "rpp-node jobs fetch --idempotency-key true -o true.proof --as me && rpp-node verify true.proof --chain-id 7")
	if err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// crashed matches a lease in a timeline. The job's latest decision would not do, because the next failed start replaces it.
var crashed = regexp.MustCompile(`w1/0 .* crashed: `)

// crashDevices kills the only worker's device process whenever it proves, until the cluster has
// seen it.
func crashDevices(o *operator) error {
	w := o.machines["w1"]
	if err := o.submit("crashing", 512, false); err != nil {
		return err
	}
	var out string
	for until := time.Now().Add(waitTimeout); time.Now().Before(until); time.Sleep(20 * time.Millisecond) {
		exec.Command("pkill", "-KILL", "-P", strconv.Itoa(w.node.Process.Pid)).Run()
		if out, _ = o.machines["a"].run(o.ctx, "rpp-node jobs show --idempotency-key crashing --timeline --as me"); crashed.MatchString(out) {
			return nil
		}
	}
	return fmt.Errorf("no crash is seen: %s", out)
}

// provesAgain waits for what failed.
func provesAgain(o *operator) error { return o.submit("crashing", 512, true) }

// submit has the cluster prove a block of that name and size, and waits for the proof if told.
func (o *operator) submit(name string, size int, wait bool) error {
	line := fmt.Sprintf("rpp-node witness sample --family pruning --size %d --seed %d -o %s.json --overwrite && "+
		"rpp-node submit --family pruning --witness %s.json --idempotency-key %s --as me", size, crc32.ChecksumIEEE([]byte(name)), name, name, name)
	if wait {
		line += " --wait"
	}
	out, err := o.machines["a"].run(o.ctx, line)
	for end := time.Now().Add(waitTimeout); err != nil && strings.Contains(out, "C306") && time.Now().Before(end); {
		time.Sleep(200 * time.Millisecond) // a worker that has just started measures its device
		out, err = o.machines["a"].run(o.ctx, line)
	}
	if err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, out)
	}
	return nil
}

// counter sums the series of a machine's node that begin with a prefix.
func (o *operator) counter(machine, prefix string) (sum float64, err error) {
	resp, err := o.machines[machine].pages.Get("http://127.0.0.1:7402/metrics")
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), prefix) {
			v, err := strconv.ParseFloat(lines.Text()[strings.LastIndexByte(lines.Text(), ' ')+1:], 64)
			if err != nil {
				return 0, err
			}
			sum += v
		}
	}
	return sum, nil
}
