package usercircuit

import (
	"bytes"
	"fmt"
	"io"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	goldilocks "rpp-node/prover/goldilocks/usercircuit/custom"
	"rpp-node/prover/usercircuit/custom"
)

// goldilocksMagic begins every definition over Goldilocks.
const goldilocksMagic = "RPPCIRC\x03"

// readerOf returns the reader of the 31-bit fields for every other file, because that reader explains what is wrong.
func readerOf(file io.ReaderAt) custom.Reader {
	var head [len(goldilocksMagic)]byte
	if n, _ := file.ReadAt(head[:], 0); string(head[:n]) == goldilocksMagic { // the reader reports a failure
		return goldilocks.Definitions
	}
	return custom.Definitions
}

// Size returns the size that a definition file announces.
func Size(file io.ReaderAt) (int64, error) { return readerOf(file).Size(file) }

// Read reads a definition file of the given size.
func Read(file io.ReaderAt, size int64) (custom.Circuit, error) {
	return readerOf(file).Read(file, size)
}

// File reads a definition file from memory.
func File(file []byte) (custom.Circuit, error) { return Read(bytes.NewReader(file), int64(len(file))) }

// Parts returns the body and the preprocessed values of a definition file. Unlike Split, it never reads the values.
func Parts(file []byte) (body, values []byte, err error) {
	const flagBytes = 4
	data := bytes.NewReader(file)
	size, err := Size(data)
	if err != nil {
		return nil, nil, err
	}
	if size != data.Size() {
		return nil, nil, fmt.Errorf("%w: the definition has %d bytes, but announces %d", definition.ErrFile, len(file), size)
	}
	end, err := readerOf(data).BodySize(data)
	return file[:end:end], file[end+flagBytes:], err
}

// Body reads the body of a definition.
func Body(body []byte) (custom.Circuit, error) {
	return readerOf(bytes.NewReader(body)).DecodeBody(body)
}

// Registered reads the body of a definition within the limits of a cluster.
func Registered(body []byte) (custom.Circuit, error) {
	return readerOf(bytes.NewReader(body)).Open(body)
}

// Split returns the body and the preprocessed values of a definition file.
func Split(file []byte) (body, values []byte, err error) {
	return readerOf(bytes.NewReader(file)).Split(file)
}

// JobKey makes the key with which a device proves a registered circuit.
func JobKey(body []byte, values engine.KeyValues, kind engine.KeyKind, cpu *custom.CPU, checkMemory func(bytes int64) error,
	progress func(done, begun float64),
) (custom.JobKey, error) {
	return readerOf(bytes.NewReader(body)).Load(body, values, kind, cpu, checkMemory, progress)
}

// Statement reads a statement file from memory.
func Statement(file []byte, c custom.Circuit) (custom.Statement, error) {
	return c.ReadStatement(bytes.NewReader(file), int64(len(file)))
}
