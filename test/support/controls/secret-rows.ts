/**
 * The part of the third table of controls that is about secrets. The application in test/support/programs/secrets prints, stores and
 * returns each secret that it sees. A row has:
 *
 *   isFixed  false if the application sometimes returns a wrong key, which is a violation
 *   masked   a stored file, and the text that it has in the place of the secret
 *   again    a command that needs the secret to give the same verdict from the stored run, and the pattern of its output
 */
export const secretRows = [
  {
    title: 'a check that compares with the secret passes again',
    world: 'simulation',
    isFixed: true,
    masked: { file: 'recording.json', text: '[secret:PAYMENT_KEY] FIXED=1' },
    again: { argv: ['check', 'store/latest'], expected: /PASS/ },
  },
  {
    title: 'a shrunk plan whose operations need the secret fails again',
    world: 'simulation',
    isFixed: false,
    masked: { file: 'shrunk/plan.json', text: '[secret:PAYMENT_KEY]' },
    again: { argv: ['replay', 'store/latest/shrunk'], expected: /REPLAYED bit by bit/ },
  },
  {
    title: 'the logs and files of a real node are masked',
    world: 'process',
    isFixed: false,
    masked: { file: 'nodes/1/settings.bin', text: `\0${'*'.repeat(16)}\0` },
  },
];
