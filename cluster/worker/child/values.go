package child

import (
	"io"
	"os"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// requestStreamedKey is the variant of requestKey for a key that the process builds while it reads the circuit's
// preprocessed values from a pipe, so that the worker needs no memory file for them. If the values cannot be supplied,
// it returns a Failed message in place of the process's reply. The caller must hold p.sendMu.
func (p *process) requestStreamedKey(t *worker.Task) (device.Message, error) {
	pipeReader, pipeWriter, err := os.Pipe()
	if err != nil {
		return valuesUnavailable(err), nil
	}
	defer pipeReader.Close()
	defer pipeWriter.Close() // This unblocks the writer if the process has stopped reading.
	load := &device.LoadCircuit{Fingerprint: t.Spec.Fingerprint, Body: t.Key, ValuesInFile: true, KeyKind: t.KeyKind}
	if err := p.writeRequest(load, pipeReader, 0); err != nil {
		return nil, err
	}
	written := make(chan error, 1)
	go func() {
		written <- writeValues(t, pipeWriter)
		pipeWriter.Close()
	}()
	// This request is not a task. The ID after the last task's makes readReply treat earlier tasks as withdrawn.
	m, err := p.readReply(p.lastTaskID + 1)
	if _, failed := m.(*device.Failed); failed && len(written) > 0 {
		// Prefer the writer's error, because the process knows only that the values have ended early. The writer
		// sends its error before it closes the pipe, so the error is already there if it has caused the failure.
		if cause := <-written; cause != nil {
			return valuesUnavailable(cause), nil
		}
	}
	return m, err
}

func writeValues(t *worker.Task, w io.Writer) error {
	if t.DownloadValues != nil {
		return t.DownloadValues(w)
	}
	_, err := w.Write(t.Values)
	return err
}

// valuesUnavailable returns the failure of a task whose preprocessed values could not be supplied.
func valuesUnavailable(cause error) *device.Failed {
	return &device.Failed{Outcome: device.Unavailable, Code: string(fault.Of(cause).Code), Reason: "preprocessed values: " + cause.Error()}
}
