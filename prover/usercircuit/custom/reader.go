package custom

import (
	"io"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/registered"
)

// Definitions reads the definitions of this instance. Package usercircuit reads those of both.
var Definitions Reader = reader{}

type reader struct{}

func (reader) Size(file io.ReaderAt) (int64, error)     { return definition.Size(file) }
func (reader) BodySize(file io.ReaderAt) (int64, error) { return definition.BodySize(file) }
func (reader) Read(file io.ReaderAt, size int64) (Circuit, error) {
	return wrap(definition.Read(file, size))
}
func (reader) DecodeBody(body []byte) (Circuit, error)            { return wrap(definition.DecodeBody(body)) }
func (reader) Open(body []byte) (Circuit, error)                  { return wrap(registered.Open(body)) }
func (reader) Split(file []byte) (body, values []byte, err error) { return registered.Split(file) }

func (reader) Load(body []byte, values engine.KeyValues, kind engine.KeyKind, cpu *CPU, checkMemory func(bytes int64) error,
	progress func(done, begun float64),
) (JobKey, error) {
	k, err := registered.Load(body, values, kind, ownCPU(cpu), checkMemory, progress)
	if err != nil {
		return nil, err
	}
	return k, nil
}

func wrap(s *system.System, err error) (Circuit, error) {
	if err != nil {
		return nil, err
	}
	return circuit{s}, nil
}
