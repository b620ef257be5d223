/** How the console looks: calm, dense, and with a contrast of at least 4.5 to 1. */
import './styles.css';
import inter from '@fontsource-variable/inter/files/inter-latin-wght-normal.woff2';
import { type CSSVariablesResolver, createTheme } from '@mantine/core';

// Loads only Latin letters. The package's own style sheet would load all alphabets.
document.fonts.add(new FontFace('Inter', `url(${inter})`, { weight: '100 900', display: 'swap' }));

export const theme = createTheme({
  fontFamily: 'Inter, system-ui, sans-serif',
  fontFamilyMonospace: 'ui-monospace, SFMono-Regular, Menlo, Consolas, monospace',
  fontSizes: { xs: '0.75rem', sm: '0.875rem', md: '0.875rem' },
  lineHeights: { xs: '1rem', sm: '1.25rem', md: '1.25rem' },
  spacing: { xs: '0.25rem', sm: '0.5rem', md: '1rem', lg: '1.5rem', xl: '2rem' },
  headings: {
    fontWeight: '600',
    sizes: {
      h1: { fontSize: '1.25rem', lineHeight: '2rem' },
      h2: { fontSize: '0.875rem', lineHeight: '2rem' },
      h3: { fontSize: '0.875rem', lineHeight: '2rem' },
    },
  },
  primaryShade: { light: 9, dark: 8 },
  defaultRadius: 4,
  // Dialogs have this shadow by default.
  shadows: { xl: 'none' },
  activeClassName: '',
  components: {
    Button: { defaultProps: { variant: 'outline', h: 32, fw: 500 } },
    Menu: { defaultProps: { transitionProps: { duration: 0 } } },
    Progress: { defaultProps: { color: 'var(--bar)', transitionDuration: 0, radius: 0 } },
  },
});

/** Mantine's own dimmed text, placeholders and errors have too little contrast. */
export const cssVariables: CSSVariablesResolver = () => ({
  variables: {},
  light: {
    '--mantine-color-dimmed': '#5c636a',
    '--mantine-color-placeholder': '#5c636a',
    '--mantine-color-error': '#b42318',
    '--warning': '#935600',
    '--line': '#e3e6e9',
    '--edge': '#adb3b9',
    '--bar': '#868e96',
  },
  dark: {
    '--mantine-color-body': '#141517',
    '--mantine-color-text': '#dcdee1',
    '--mantine-color-dimmed': '#a0a5ab',
    '--mantine-color-placeholder': '#a0a5ab',
    '--mantine-color-error': '#ff8a80',
    '--warning': '#f2b84b',
    '--line': '#303236',
    '--edge': '#55595f',
    '--bar': '#7c8188',
  },
});
