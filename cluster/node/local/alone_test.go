package local

import (
	"encoding/binary"
	"io"
	"os"
	"os/exec"
	"runtime"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// sampleFamily is the family of the sample jobs.
const sampleFamily = "pruning"

// proverEnv makes the test binary a local prover: it proves and verifies the witnesses
// that it reads, and answers each with its proof file.
const proverEnv = "RPP_TEST_PROVER"

func localProver(in io.Reader, out io.Writer) error {
	runtime.GOMAXPROCS(1)
	l, err := newAlone()
	if err != nil {
		return err
	}
	for {
		var size uint32
		if err := binary.Read(in, binary.LittleEndian, &size); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		witness := make([]byte, size)
		if _, err := io.ReadFull(in, witness); err != nil {
			return err
		}
		s, file, err := l.prove(witness)
		if err != nil {
			return err
		}
		if err := l.judge.Judge(l.keys.VK, s, file); err != nil {
			return err
		}
		if err := binary.Write(out, binary.LittleEndian, uint32(len(file))); err != nil {
			return err
		}
		if _, err := out.Write(file); err != nil {
			return err
		}
	}
}

// alone proves and verifies in this process, without a cluster.
type alone struct {
	dev   *device.CPU
	keys  *family.Keys
	judge *family.Verifier
}

func newAlone() (*alone, error) {
	f, err := circuit.ByName(sampleFamily)
	if err != nil {
		return nil, err
	}
	v, err := f.Variant(f.Default)
	if err != nil {
		return nil, err
	}
	profile, err := soundness.ProfileByName("production")
	if err != nil {
		return nil, err
	}
	dev := device.NewCPU(1)
	vk, err := derive.Verifying(v, profile, merkle.Poseidon2, dev)
	if err != nil {
		return nil, err
	}
	pk, err := derive.Proving(vk, v.Circuit(), 0, dev)
	if err != nil {
		return nil, err
	}
	pk.Programs.Compile()
	return &alone{dev, &family.Keys{VK: vk, PK: pk, Floor: soundness.DefaultFloor}, family.NewVerifier(soundness.DefaultFloor)}, nil
}

// prove makes the proof file of a witness.
func (l *alone) prove(witness []byte) (*spec.Spec, []byte, error) {
	p, err := family.Prepare(sampleFamily, witness)
	if err != nil {
		return nil, nil, err
	}
	s, b, err := p.Spec(l.keys.VK, 0)
	if err != nil {
		return nil, nil, err
	}
	made, err := family.Make(l.keys, s, b, engine.Options{Device: l.dev, KeepMemory: true})
	if err != nil {
		return nil, nil, err
	}
	return s, made.File.Encode(), nil
}

// prover is a local prover on one core.
type prover struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out io.ReadCloser
}

func newProver() (*prover, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p := &prover{cmd: exec.Command(self)}
	p.cmd.Env = append(os.Environ(), proverEnv+"=1", "GOGC=20")
	p.cmd.Stderr = os.Stderr
	if p.in, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if p.out, err = p.cmd.StdoutPipe(); err != nil {
		return nil, err
	}
	return p, p.cmd.Start()
}

func (p *prover) close() {
	p.in.Close()
	p.cmd.Wait()
}

func (p *prover) prove(witness []byte) ([]byte, error) {
	if err := binary.Write(p.in, binary.LittleEndian, uint32(len(witness))); err != nil {
		return nil, err
	}
	if _, err := p.in.Write(witness); err != nil {
		return nil, err
	}
	var size uint32
	if err := binary.Read(p.out, binary.LittleEndian, &size); err != nil {
		return nil, err
	}
	file := make([]byte, size)
	_, err := io.ReadFull(p.out, file)
	return file, err
}

// sampleWitness returns the witness of a sample job.
func sampleWitness(t *testing.T, seed uint64) []byte {
	t.Helper()
	f, err := circuit.ByName(sampleFamily)
	if err != nil {
		t.Fatal(err)
	}
	w, err := f.Sample(f.DefaultSize, seed)
	if err != nil {
		t.Fatal(err)
	}
	return w.Binary()
}
