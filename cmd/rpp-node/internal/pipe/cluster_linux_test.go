package pipe

import (
	"bufio"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// startCluster runs a voter and a worker that accept any circuit, and returns the directory of a validator's identity.
func startCluster(t *testing.T, bin string) string {
	data := filepath.Join(t.TempDir(), "dev")
	dev := testenv.Command(t, bin, "dev", "--voters", "1", "--workers", "1", "--data", data)
	lines := bufio.NewScanner(must(dev.StdoutPipe()))
	must(0, dev.Start())
	t.Cleanup(func() {
		dev.Process.Signal(syscall.SIGTERM)
		dev.Wait()
	})
	for lines.Scan() && !strings.Contains(lines.Text(), "the cluster is running") {
	}
	if out, err := exec.Command(bin, "circuits", "enable", "--floor", "0", "--data", filepath.Join(data, "voter-1")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(data, "validator-dev")
}

// submit has the cluster accept a job with a limit on its workers, and returns the job's ID.
func (c *client) submit(j *job, maxWorkers uint32) string {
	socket := c.open(j, j.requestWith(fields{action: actionSubmit, maxWorkers: maxWorkers}))
	defer socket.Close()
	for {
		var header [headerBytes]byte
		must(io.ReadFull(socket, header[:]))
		payload := make([]byte, binary.LittleEndian.Uint64(header[4:]))
		must(io.ReadFull(socket, payload))
		switch frameType(binary.LittleEndian.Uint32(header[:])) {
		case frameNeedValues:
			must(0, writeFrame(socket, frameValues, j.values))
		case frameError:
			c.t.Fatalf("the engine answers %q", payload)
		case frameJob:
			return hex.EncodeToString(payload)
		}
	}
}

func TestJobHasTheLowerLimitOnWorkers(t *testing.T) {
	testenv.FullOnly(t, "starts a cluster")
	bin := filepath.Join(t.TempDir(), "rpp-node")
	if out, err := exec.Command("go", "build", "-o", bin, "../..").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	identity := startCluster(t, bin)
	for i, c := range []struct {
		variable      string
		request, want uint32
	}{{"", 0, 0}, {"", 4, 4}, {"3", 0, 3}, {"3", 4, 3}, {"3", 1, 1}} {
		cmd := exec.Command(bin, "pipe", "--as", identity)
		cmd.Env = append(os.Environ(), "RPP_MAX_WORKERS="+c.variable)
		engine := startProcess(t, cmd)
		id := engine.submit(newJob(6, 3, uint64(i)), c.request)
		out := must(exec.Command(bin, "jobs", "show", id, "--json", "--as", identity).Output())
		if !regexp.MustCompile(fmt.Sprintf(`"max_workers": %d\b`, c.want)).Match(out) {
			t.Errorf("RPP_MAX_WORKERS is %q and the request has %d, but the job's limit is not %d:\n%s", c.variable, c.request, c.want, out)
		}
	}
}
