// Package gpusize gives the sizes of a GPU's launches and buffers, and predicts the memory of a proof on the GPU.
//
// A cell holds one element of the base field, and is the unit of all sizes that are not in bytes.
//
// Package gpu allocates by these sizes, and a leader schedules by the prediction. It is a separate package because
// package gpu links the drivers.
package gpusize
