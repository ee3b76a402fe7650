package gpus

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/gpu"
	"rpp-node/prover/platform/gpuremedy"
	"rpp-node/prover/platform/testenv"
)

const repository = "../../../"

// trial is an unpacked archive of scripts/try_gpu.sh, on a machine with the CUDA stand-in.
type trial struct{ folder, standIn string }

func unpackTrial(t *testing.T) trial {
	dir := t.TempDir()
	archive := filepath.Join(dir, "trial.tar.gz")
	for _, c := range [][]string{{"bash", repository + "scripts/try_gpu.sh", "pack", archive}, {"tar", "-xzf", archive, "-C", dir}} {
		if out, err := exec.Command(c[0], c[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", c, err, out)
		}
	}
	return trial{filepath.Join(dir, "try-gpu"), testenv.CUDAStandIn(t)}
}

// run returns the script's exit code and its report, which must be the only file that the script leaves.
func (tr trial) run(t *testing.T, environment ...string) (code int, report string) {
	dir := t.TempDir()
	c := testenv.Command(t, filepath.Join(tr.folder, "try_gpu.sh"), "cuda:0")
	c.Dir = dir
	c.Env = slices.Concat(os.Environ(), environment, []string{"LD_LIBRARY_PATH=" + tr.standIn, "SCALE=10", "GATE=", "TMPDIR=" + dir})
	out, _ := c.CombinedOutput()
	text, err := os.ReadFile(filepath.Join(dir, "gpu-report.txt"))
	if left, _ := os.ReadDir(dir); err != nil || len(left) != 1 {
		t.Fatalf("the script has left %v: %v\n%s", left, err, out)
	}
	if secret := regexp.MustCompile(`rpp1\.\w+|PRIVATE KEY|/enter/\w+`).Find(text); secret != nil {
		t.Errorf("the report contains the secret %s", secret)
	}
	return c.ProcessState.ExitCode(), string(text)
}

func filesOf(t *testing.T, pattern string) []string {
	paths, err := filepath.Glob(repository + pattern)
	if len(paths) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	return paths
}

func stem(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }

func wantLines(t *testing.T, report string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(`(?m)` + pattern).MatchString(report) {
			t.Errorf("the report has no line that matches %s", pattern)
		}
	}
}

// wantEveryKernelTimed compares the result of 'gpu check --times' with the PTX, and returns the number of kernels.
func wantEveryKernelTimed(t *testing.T, report string) int {
	_, rest, _ := strings.Cut(report, `"times": `)
	var times gpu.Times
	if err := json.NewDecoder(strings.NewReader(rest)).Decode(&times); err != nil {
		t.Fatal(err)
	}
	if times.Upload <= 0 || times.StartUp.TotalMS <= 0 || times.StartUp.KernelsMS <= 0 {
		t.Errorf("the upload rate is %g, and the start-up is %+v", times.Upload, times.StartUp)
	}
	for _, path := range filesOf(t, "prover/gpu/internal/cuda/ptx/*.ptx") {
		ptx, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, entry := range regexp.MustCompile(`\.entry (\w+)`).FindAllSubmatch(ptx, -1) {
			timed := func(k gpu.KernelTime) bool {
				return k.Program == stem(path) && k.Kernel == string(entry[1]) && k.Rate > 0
			}
			if !slices.ContainsFunc(times.Kernels, timed) {
				t.Errorf("the kernel %s of %s has no rate", entry[1], stem(path))
			}
		}
	}
	return len(times.Kernels)
}

func TestTrialScriptGate(t *testing.T) {
	if !gpu.Built || os.Getenv("RPP_TEST_GPU") == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	tr := unpackTrial(t)
	goldens := slices.Concat(filesOf(t, "prover/definition/testdata/*.circuit"), filesOf(t, "prover/usercircuit/testdata/*.circuit"))

	t.Run("whole", func(t *testing.T) {
		code, report := tr.run(t)
		if code != 0 {
			t.Fatalf("the script exits with code %d:\n%s", code, report)
		}
		for _, path := range goldens {
			wantLines(t, report, `--- PASS: TestGoldenCircuits/`+stem(path)+` `)
		}
		for _, part := range []string{"circuit", "hiding", "babybear", "cluster"} {
			wantLines(t, report, `^time of `+part+`: GPU \d+ ms, CPU \d+ ms$`, `^== `+part+`-same: ok`)
		}
		wantLines(t, report, `^try_gpu missing=0$`)
		fmt.Printf("gpu-trial goldens=%d kernels=%d missing=0\n", len(goldens), wantEveryKernelTimed(t, report))
	})

	t.Run("without golden circuits or a driver", func(t *testing.T) {
		if err := os.RemoveAll(filepath.Join(tr.folder, "prover/definition")); err != nil {
			t.Fatal(err)
		}
		code, report := tr.run(t, "INIT_ERROR=803")
		if code != 1 {
			t.Errorf("the script exits with code %d, want 1", code)
		}
		action := regexp.QuoteMeta(gpuremedy.For(gpuremedy.Describe(803, "", "")))
		wantLines(t, report,
			`^try_gpu missing=\d+: answers times golden-files golden golden-goldilocks circuit circuit-same hiding hiding-same babybear babybear-same cluster `,
			`^== golden-files: FAILED, .* `+stem(goldens[0])+`\.circuit`,
			`^== cpu: ok`, `^time of cluster: GPU missing, CPU \d+ ms$`,
			`^rpp-node: E217-no-gpu: .*CUDA error 803 .*`+action,
			`level=WARN .*without a GPU.*`+action,
			`on the machine of worker-\d, `+action+`; then restart the node`,
		)
		if t.Failed() {
			t.Log(report)
		}
	})
}
