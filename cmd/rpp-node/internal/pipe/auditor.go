package pipe

import (
	"encoding/binary"
	"fmt"
	"io"

	"rpp-node/prover/engine/stark"
)

// clientAuditor is the client of a light set-up, as a engine.Auditor.
type clientAuditor struct {
	pieceWriter
	call *call
}

// Weights implements engine.Auditor.
func (a *clientAuditor) Weights(dst []byte) error {
	weights, err := a.ask(frameNeedWeights, nil, frameWeights, len(dst))
	if err != nil {
		return err
	}
	if copy(dst, weights) < len(dst) {
		return fmt.Errorf("%w: the weights have %d bytes instead of %d", errProtocol, len(weights), len(dst))
	}
	return nil
}

// Begin implements engine.Auditor.
func (a *clientAuditor) Begin(done, cosets int) error {
	a.call.report(stageSetUp + stark.Stage(fmt.Sprintf(": coset %d of %d", done+1, cosets)))
	return a.failed
}

// Sample implements engine.Auditor.
func (a *clientAuditor) Sample(first, count int) (leaves []int, before int, err error) {
	const numberBytes = 8
	question := binary.LittleEndian.AppendUint64(nil, uint64(first))
	sample, err := a.ask(frameNeedSample, question, frameSample, numberBytes*(1+count))
	if err != nil {
		return nil, 0, err
	}
	if len(sample) == 0 || len(sample)%numberBytes != 0 {
		return nil, 0, fmt.Errorf("%w: a sample has %d bytes", errProtocol, len(sample))
	}
	earlier := binary.LittleEndian.Uint64(sample)
	if earlier > uint64(first) {
		return nil, 0, fmt.Errorf("%w: a sample has %d leaves before leaf %d", errProtocol, earlier, first)
	}
	for at := numberBytes; at < len(sample); at += numberBytes {
		leaf := binary.LittleEndian.Uint64(sample[at:])
		if leaf < uint64(first) || leaf >= uint64(first+count) {
			return nil, 0, fmt.Errorf("%w: the sampled leaf %d is not among the %d leaves from leaf %d on", errProtocol, leaf, count, first)
		}
		leaves = append(leaves, int(leaf))
	}
	return leaves, int(earlier), nil
}

// ask sends a frame, and returns the contents of the client's answer, which may have at most so many bytes.
func (a *clientAuditor) ask(question frameType, contents []byte, answer frameType, most int) ([]byte, error) {
	if a.failed != nil {
		return nil, a.failed
	}
	if err := writeFrame(a.socket, question, contents); err != nil {
		return nil, err
	}
	size, err := readHeader(a.call.socket, answer, int64(most))
	if err != nil {
		return nil, err
	}
	data := make([]byte, size)
	_, err = io.ReadFull(a.call.socket, data)
	return data, err
}
