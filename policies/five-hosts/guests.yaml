# yaml-language-server: $schema=../schema.json
#
# Where guests run: the first rule that matches applies.

guests:
  # DNS and monitoring stay on core1 and core2.
  - match: { tag: infra }
    prefer: [core1, core2]

  # Runners are containers: they restart when they migrate, and are shut down when no worker is on.
  - match: { type: ct, name: "runner-*" }
    prefer: [work1, work2]
    restart: true
    otherwise: shutdown

  # Models use forge's graphics cards, which are passed through.
  - match: { tag: gpu }
    prefer: [forge]
    otherwise: shutdown

  # Desktops run on the workers, and are hibernated when none is on.
  - match: { tag: desktop }
    prefer: [work2, work1]
    otherwise: { hibernate: { else: migrate } }

  - match: { any: true }
    prefer: [work1, core2, core1]
