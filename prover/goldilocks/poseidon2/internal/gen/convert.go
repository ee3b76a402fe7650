package main

import "math"

// The conversions use vectors of four lanes in both instruction sets, because they access each element
// separately. They take a column of words at R8, which are R9 bytes apart, and a row at AX.

func (f *file) conversion(name string, literals []uint64, body func()) {
	f.Text(name, 0, 32)
	f.I("MOVQ row+0(FP), AX")
	f.I("MOVQ column+8(FP), R8")
	f.I("MOVQ stride+16(FP), R9")
	f.I("MOVQ size+24(FP), BX")
	f.I("LEAQ (R9)(R9*2), R10")
	broadcast := func() {
		for i, word := range literals {
			f.I("VBROADCASTSD %s, Y%d", f.literal(word), 15-i)
		}
	}
	f.repeat(32, broadcast, func() {
		body()
		f.I("LEAQ (R8)(R9*4), R8")
	})
	f.Return()
}

var words = [4]string{"(R8)", "(R8)(R9*1)", "(R8)(R9*2)", "(R8)(R10*1)"}

// load splits words into limbs. It puts each half into the mantissa of 2^20, and subtracts that number.
func (f *file) load() {
	f.conversion("load", []uint64{math.Float64bits(0x1p20)}, func() {
		for i, word := range words {
			f.I("VPBROADCASTQ %s, Y%d", word, i)
		}
		f.I("VPBLENDD $0x0c, Y1, Y0, Y0")
		f.I("VPBLENDD $0xc0, Y3, Y2, Y2")
		f.I("VPBLENDD $0xf0, Y2, Y0, Y0")
		f.I("VPSRLQ $32, Y0, Y1")
		for limb := range 2 {
			f.I("VPBLENDD $0xaa, Y15, Y%d, Y%[1]d", limb)
			f.I("VSUBPD Y15, Y%d, Y%[1]d", limb)
			f.I("VMOVUPD Y%d, %d(AX)", limb, limb*limbBytes)
		}
	})
}

// store joins limbs that have been carried. The integer a + b·φ then lies between -p and p. It is computed
// modulo 2^64, and p is added if it is negative.
func (f *file) store() {
	f.conversion("store", []uint64{math.Float64bits(bias), math.Float64bits(unit), 0}, func() {
		f.I("VMOVUPD (AX), Y2")
		f.I("VMOVUPD %d(AX), Y3", limbBytes)
		f.I("VADDPD Y15, Y2, Y0")
		f.I("VADDPD Y15, Y3, Y1")
		f.I("VPSUBQ Y15, Y0, Y0")
		f.I("VPSLLQ $32, Y1, Y1")
		f.I("VPADDQ Y1, Y0, Y0")
		f.I("VFMADD231PD Y14, Y2, Y3") // Rounding keeps the sign.
		f.I("VCMPPD $1, Y13, Y3, Y3")
		f.I("VPSRLQ $32, Y3, Y3")
		f.I("VPSUBQ Y3, Y0, Y0")
		f.I("VEXTRACTI128 $1, Y0, X1")
		for i, word := range words {
			f.I("%s X%d, %s", [2]string{"VMOVLPD", "VMOVHPD"}[i%2], i/2, word)
		}
	})
}
