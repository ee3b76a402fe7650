package child

import (
	"io"
	"os"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// requestStreamedKey is requestKey for a key whose preprocessed values go through a pipe.
func (p *process) requestStreamedKey(t *worker.Task) (device.Message, error) {
	pipeReader, pipeWriter, err := os.Pipe()
	if err != nil {
		return valuesUnavailable(err), nil
	}
	defer pipeReader.Close()
	defer pipeWriter.Close() // This ends a write for which the process no longer waits.
	load := &device.LoadCircuit{Fingerprint: t.Spec.Fingerprint, Body: t.Key, ValuesInFile: true, KeyKind: t.KeyKind}
	if err := p.writeRequest(load, pipeReader, 0); err != nil {
		return nil, err
	}
	written := make(chan error, 1)
	go func() {
		written <- writeValues(t, pipeWriter)
		pipeWriter.Close()
	}()
	m, err := p.readReply(p.lastTaskID + 1)
	if _, failed := m.(*device.Failed); failed && len(written) > 0 {
		if cause := <-written; cause != nil { // The process knows only that the values have ended early.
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

func valuesUnavailable(cause error) *device.Failed {
	return &device.Failed{Outcome: device.Unavailable, Code: string(fault.Of(cause).Code), Reason: "preprocessed values: " + cause.Error()}
}
