import js from '@eslint/js';

// Paths start at the repository's root, where `npm run lint` runs ESLint so that it reaches the scripts of the tests.
export default [
  // Scripts from before these checks are exempt.
  { ignores: ['crates/output/report/web/{run,compare}/page/*.js', 'crates/output/report/web/frame/words.js'] },
  js.configs.recommended,
  {
    // A page's scripts are concatenated and share one scope. `tsc` reports undefined names.
    files: ['crates/output/report/web/**/*.js', 'tests/it/page_checks/*.js'],
    languageOptions: { sourceType: 'script' },
    rules: { 'no-undef': 'off', 'no-unused-vars': ['error', { vars: 'local' }], eqeqeq: 'error' },
  },
];
