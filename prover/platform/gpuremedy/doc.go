// Package gpuremedy says what the common errors of NVIDIA's driver mean, and how to repair them. The CUDA driver puts
// this advice into its messages, and the cluster's health finds it again by a message's error code. The package loads
// no driver, and starts no goroutines.
package gpuremedy
