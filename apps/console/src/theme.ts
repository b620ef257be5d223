/** How the console looks. Colour means state, and all text has a contrast of at least 4.5 to 1. */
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
      h1: { fontSize: '1.5rem', lineHeight: '2.25rem' },
      h2: { fontSize: '1rem', lineHeight: '1.5rem' },
      h3: { fontSize: '0.9375rem', lineHeight: '1.25rem' },
    },
  },
  colors: {
    // biome-ignore format: a palette
    blue: ['#e8efff', '#d0defc', '#a3bff7', '#8fb4ff', '#8fb4ff', '#4a83e8', '#2f6fe0', '#1d5fd6', '#184fb4', '#133f90'],
    // biome-ignore format: a palette
    dark: ['#e3e5e8', '#c3c7cd', '#a0a6af', '#a0a6af', '#3a3e46', '#2a2d33', '#202329', '#181a1f', '#101114', '#0b0c0e'],
  },
  black: '#1a1d23',
  primaryShade: 7,
  defaultRadius: 6,
  radius: { lg: '0.625rem' },
  activeClassName: '',
  components: {
    Anchor: { defaultProps: { fz: 'inherit' } },
    Button: { defaultProps: { variant: 'default', fw: 500, px: 12 } },
    Card: { defaultProps: { withBorder: true, radius: 'lg', bg: 'var(--mantine-color-body)' } },
    Menu: { defaultProps: { transitionProps: { duration: 0 }, shadow: 'md' } },
  },
});

/** Mantine's own dimmed text, placeholders and errors have too little contrast. */
export const cssVariables: CSSVariablesResolver = () => ({
  variables: {},
  light: {
    '--mantine-color-dimmed': '#596273',
    '--mantine-color-placeholder': '#596273',
    '--mantine-color-error': '#b42328',
    '--page': '#f5f6f8',
    '--line': '#e3e6ea',
  },
  dark: {
    '--mantine-color-error': '#ff9592',
    '--page': '#101114',
    '--line': '#2e3238',
  },
});
