/* One read-only segment that starts with the ELF header, as the kernel's vDSO has. */
PHDRS {
  image PT_LOAD FILEHDR PHDRS FLAGS(5);
  dynamic PT_DYNAMIC FLAGS(4);
}
SECTIONS {
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :image
  .dynamic : { *(.dynamic) } :image :dynamic
  .text : { *(.text* .rodata*) } :image
  /DISCARD/ : { *(.note* .comment .eh_frame*) }
}
VERSION {
  LINUX_2.6 { global: __vdso_*; local: *; };
}
